package io.takhin.daemon.cluster.recover;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other nodes of a stopped node's cluster that are running. Their Raft addresses are taken from the stopped node's
 * log.
 *
 * @param nodes their identities, with the last entries on their disks
 */
public record RunningNodes(List<PeerIdentity> nodes) {

    private static final Logger LOG = LoggerFactory.getLogger(RunningNodes.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Copies the list. */
    public RunningNodes {
        nodes = List.copyOf(nodes);
    }

    /** Contacts the other members one after the other, and waits up to two seconds for each. */
    public static RunningNodes besides(OfflineNode node, NodeTls tls) throws IOException {
        var identity = node.identity();

        var answers = new ArrayList<PeerIdentity>();
        try (var peers = new Peers(PeerGate.open(PeerIdentity.joining(identity.nodeId(), ""), tls))) {
            for (var peer : node.members().stream()
                    .filter(peer -> peer.id() != identity.nodeId())
                    .toList()) {
                try {
                    var answer = peers.identify(peer, TIMEOUT);
                    if (answer.clusterId().equals(identity.clusterId()) && answer.nodeId() != identity.nodeId()) {
                        answers.add(answer);
                    }
                } catch (IOException e) {
                    LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("A node does not answer");
                }
            }
        }
        return new RunningNodes(answers);
    }

    /** Whether the node with this identity answers at a Raft address within two seconds. */
    public static boolean answersAt(String address, NodeIdentity node, NodeTls tls) {
        try (var peers = new Peers(PeerGate.open(PeerIdentity.joining(node.nodeId(), ""), tls))) {
            return peers.identify(RaftMember.at(address), TIMEOUT).incarnation().equals(node.incarnation());
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether a running node has a Raft log of this group that is at least as long, and all records of its partitions.
     * Nodes of another epoch do not count, because their logs may have different entries.
     */
    public boolean haveAllOf(RecoveryEpoch ownEpoch, String group, long lastIndex) {
        return nodes.stream()
                .anyMatch(node -> !node.lacksRecords()
                        && (node.recovered() == null || ownEpoch.equals(node.recovered()))
                        && node.lastEntries().getOrDefault(group, -1L) >= lastIndex);
    }

    /** The nodes, for users. */
    @Override
    public String toString() {
        return nodes.stream()
                .map(node -> "node " + node.nodeId() + " at " + node.address())
                .collect(Collectors.joining(", "));
    }
}
