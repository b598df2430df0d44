package io.takhin.daemon.cluster.admission;

import io.takhin.raft.RaftMember;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft addresses of the members, which are updated when a member moves to another address. Thread-safe. */
final class MemberAddresses {

    private static final Logger LOG = LoggerFactory.getLogger(MemberAddresses.class);

    private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
    private final Map<Integer, String> reached = new ConcurrentHashMap<>();
    private final Map<Integer, String> unreachable = new ConcurrentHashMap<>();

    /** The address to connect to: the one that the member has reported, or that of the Raft configuration. */
    String of(RaftMember peer) {
        var named = addresses.get(peer.id());
        return named == null || named.equals(unreachable.get(peer.id())) ? peer.address() : named;
    }

    /**
     * Makes the next attempt use the other known address: a node behind NAT may not know the address that its peers
     * use.
     */
    void unreachable(RaftMember peer, String tried) {
        unreachable.put(peer.id(), tried);
    }

    void reached(RaftMember peer, String tried) {
        reached.put(peer.id(), tried);
    }

    /** Whether the last connection that this node has opened to a member went to this address. */
    boolean wasReached(RaftMember peer) {
        return peer.address().equals(reached.get(peer.id()));
    }

    /** Uses the address that an admitted member reports. */
    void follow(int node, String address) {
        var before = addresses.put(node, address);
        if (before != null && !before.equals(address)) {
            LOG.atInfo()
                    .addKeyValue("node", node)
                    .addKeyValue("from", before)
                    .addKeyValue("to", address)
                    .log("A member moved to another Raft address");
        }
    }

    void forget(Predicate<Integer> nodes) {
        List.of(addresses, reached, unreachable)
                .forEach(byNode -> byNode.keySet().removeIf(nodes));
    }
}
