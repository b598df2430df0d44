package io.takhin.daemon.cluster.admission;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks for nodes that the last recovery has excluded, but that continue the cluster on their own. A lost node exits
 * when it calls a survivor. It never makes that call if it was recovered too, or if it had removed the survivor before.
 * Both sides may then have acknowledged records, so both report the split brain, and an operator chooses a side. One
 * thread at a time calls {@link #look}; any may read the problems.
 */
public final class SplitBrainDetector {

    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(1);

    private final NodeIdentity identity;
    private final Peers peers;

    /** The lost nodes whose addresses are not known to have another use. */
    private final List<RaftMember> watched;

    private List<PeerIdentity> answered = List.of();
    private volatile List<Health.Reason> problems = List.of();

    /** Watches the lost nodes of this identity. */
    public SplitBrainDetector(NodeIdentity identity, Peers peers) {
        this.identity = identity;
        this.peers = peers;
        this.watched = new ArrayList<>(identity.lost());
    }

    /** Calls the lost nodes; blocks for up to three seconds for each. */
    public void look() {
        var before = answered;
        answered = List.copyOf(watched).stream()
                .flatMap(node -> inAnotherEpoch(node).stream())
                .toList();
        // Report only processes that have answered twice in a row: a node that is about to exit answers only once.
        problems = answered.stream()
                .filter(peer ->
                        before.stream().anyMatch(earlier -> earlier.start().equals(peer.start())))
                .map(peer -> Problem.NODE_REFUSED.reason(problem(peer)))
                .toList();
    }

    private Optional<PeerIdentity> inAnotherEpoch(RaftMember lost) {
        try {
            var peer = peers.identify(RaftMember.at(lost.address()), IDENTIFY_TIMEOUT);
            if (!peer.clusterId().equals(identity.clusterId())
                    || identity.epoch().equals(peer.recovered())) {
                watched.remove(lost);
                return Optional.empty();
            }
            return Optional.of(peer).filter(_ -> peer.recovered() != null);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The health problems that report the nodes that were found. */
    public List<Health.Reason> problems() {
        return problems;
    }

    /** The message that reports an excluded node which continues the cluster on its own. */
    static String problem(PeerIdentity other) {
        return "a recovery has split the cluster: node " + other.nodeId() + " at " + other.address()
                + " continues it with another history, and clients may write to both. Stop all nodes of the side that"
                + " you don't keep, and keep their directories, which takhin node restore-topic can read";
    }
}
