package io.takhin.daemon.cluster.recover;

import io.takhin.common.json.RecordJson;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.membership.NodeStatus;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
        var members = node.groups().getFirst();
        var answers = new ArrayList<PeerIdentity>();
        try (var peers = new Peers(PeerGate.open(PeerIdentity.joining(identity.nodeId(), ""), tls))) {
            for (var peer : Stream.concat(members.voters().stream(), members.learners().stream())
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

    /** The statuses of a stopped node's peers that run after a forced recovery that this node had no part in. */
    public static List<NodeStatus> afterRecovery(OfflineNode node, NodeTls tls) throws IOException {
        try (var peers =
                new Peers(PeerGate.open(PeerIdentity.joining(node.identity().nodeId(), ""), tls))) {
            var members = node.groups().getFirst();
            var answers = Stream.concat(members.voters().stream(), members.learners().stream())
                    .map(peer -> peers.query(node.nextMetadata(), peer, new ReplicaQuery.Status())
                            .thenApply(json ->
                                    Optional.of(RecordJson.read(json, NodeStatus.class, RecordJson.Unknown.IGNORE)))
                            .exceptionally(_ -> Optional.empty())
                            .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                    .toList();
            return answers.stream()
                    .map(CompletableFuture::join)
                    .flatMap(Optional::stream)
                    .toList();
        }
    }

    /** Whether one of them has a log of this group that is at least as long, and all records of its partitions. */
    public boolean haveAllOf(OfflineRaftGroup group) {
        return nodes.stream()
                .anyMatch(node -> !node.lacksRecords()
                        && node.lastEntries().getOrDefault(group.name(), -1L) >= group.lastIndex());
    }

    /** The nodes, for users. */
    @Override
    public String toString() {
        return String.join(
                ", ",
                nodes.stream()
                        .map(node -> "node " + node.nodeId() + " at " + node.address())
                        .toList());
    }
}
