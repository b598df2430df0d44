package io.takhin.daemon.app.settings;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.RaftConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.raft.peer.PeerLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The Raft addresses in the configuration. */
public final class RaftAddresses {

    private RaftAddresses() {}

    /** Parses initial voters, ID@HOST:PORT; throws with USAGE if one is invalid. */
    public static Map<Integer, String> voters(List<String> words) {
        if (words.size() > PeerLimits.MEMBERS_MAX) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "raft.initialVoters: a cluster has at most " + PeerLimits.MEMBERS_MAX + " nodes");
        }
        var voters = new TreeMap<Integer, String>();
        for (var voter : words) {
            int at = voter.indexOf('@');
            try {
                var address = HostPort.parse(voter.substring(at + 1));
                if (at < 1 || voters.put(Integer.valueOf(voter.substring(0, at)), address.toString()) != null) {
                    throw new IllegalArgumentException("an invalid or duplicate id");
                }
            } catch (IllegalArgumentException e) {
                throw TakhinException.of(
                        ErrorCode.USAGE,
                        "raft.initialVoters: \"" + voter + "\" is not ID@HOST:PORT: " + e.getMessage(),
                        e);
            }
        }
        return voters;
    }

    /** Requires that the initial voters include this node; throws with USAGE otherwise. */
    public static void checkNamed(int id, Map<Integer, String> voters) {
        if (!voters.containsKey(id)) {
            throw TakhinException.of(
                            ErrorCode.USAGE, "raft.initialVoters " + voters + " does not include this node, " + id)
                    .withHint("to add this node to an existing cluster, start it without that setting and run takhin"
                            + " add-voter; for a new cluster, list every initial voter as ID@HOST:PORT, the same"
                            + " on all of them");
        }
    }

    /** The advertised address. An existing member may have moved since the initial voters were stored. */
    public static String advertised(RaftConfig raft, int id, Map<Integer, String> voters, boolean member) {
        var named = voters.get(id);
        if (!raft.advertised().isEmpty()) {
            var advertised = ConfiguredAddress.parse("raft.advertised", raft.advertised())
                    .toString();
            if (!member && named != null && !named.equals(advertised)) {
                throw TakhinException.of(
                        ErrorCode.USAGE,
                        "raft.advertised is " + advertised + ", but raft.initialVoters has this node at " + named);
            }
            return advertised;
        }
        var listen = raft.listen();
        // The packaged configuration lists the first node at a loopback address, which stays in the list after the node
        // listens elsewhere.
        boolean outdated =
                named != null && HostPort.parse(named).isLoopback() && !listen.isLoopback() && !listen.isWildcard();
        return named == null || outdated ? listen.toString() : named;
    }
}
