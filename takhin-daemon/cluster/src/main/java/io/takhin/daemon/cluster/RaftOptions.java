package io.takhin.daemon.cluster;

import io.takhin.common.config.Limit;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.raft.group.RaftNodeOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Settings of a cluster node.
 *
 * @param nodeId its permanent id, 0 or more; also its Kafka broker id
 * @param listen its Raft listen address, {@code host:port}
 * @param raft the address that other nodes connect to, {@code host:port}
 * @param clusterId the cluster's id; the same on all nodes
 * @param clusterIdConfigured whether the operator has named that id, so that the node yields to no earlier cluster
 * @param dataGroups the number of data groups that the node begins with, up to 64; 0 if it is added later
 * @param initialVoters the Raft addresses of the initial voters by id; empty for a node that waits to be added
 * @param directory the data directory, owned by one process
 * @param replicationFactor default replication factor of topics
 * @param partitions default number of partitions of topics
 * @param tuning timeouts and retention of the Raft log
 * @param tls TLS between the nodes
 */
public record RaftOptions(
        int nodeId,
        String listen,
        String raft,
        String clusterId,
        boolean clusterIdConfigured,
        int dataGroups,
        Map<Integer, String> initialVoters,
        Path directory,
        int replicationFactor,
        int partitions,
        Tuning tuning,
        NodeTls tls) {

    /** How long a node may be silent before the health report shows it. */
    static final Duration SILENCE_MIN = Duration.ofSeconds(3);

    /** Maximum number of data groups: each costs six threads, 8 MB and 0.2 % of a core on every member. */
    @Limit(of = "Data groups that an operator chooses", value = "refused as invalid")
    public static final int DATA_GROUPS_MAX = 64;

    /** Checks the bounds. */
    public RaftOptions {
        initialVoters = new TreeMap<>(initialVoters);
        if (nodeId < 0) {
            throw new IllegalArgumentException("node id " + nodeId + " is negative");
        }
        if (dataGroups < (initialVoters.isEmpty() ? 0 : 1) || dataGroups > DATA_GROUPS_MAX) {
            throw new IllegalArgumentException(
                    "a cluster has 1 to " + DATA_GROUPS_MAX + " data groups, not " + dataGroups);
        }
        if (!initialVoters.isEmpty() && !initialVoters.containsKey(nodeId)) {
            throw new IllegalArgumentException(
                    "the initial voters " + initialVoters + " do not include node " + nodeId);
        }
    }

    /** A copy with another address for other nodes to connect to. */
    public RaftOptions reachedAt(String address) {
        return new RaftOptions(
                nodeId,
                listen,
                address,
                clusterId,
                clusterIdConfigured,
                dataGroups,
                initialVoters,
                directory,
                replicationFactor,
                partitions,
                tuning,
                tls);
    }

    /** The settings of the node's Raft server. */
    public RaftNodeOptions server() {
        return new RaftNodeOptions(
                nodeId,
                NodeVolumes.raft(directory),
                directory.resolve("raft-removed"),
                initialVoters.size() == 1,
                tuning.electionMin,
                tuning.electionMax,
                tuning.segmentBytes,
                tuning.entriesKept);
    }

    /** The address that the node listens at for its peers. */
    public InetSocketAddress listenAddress() {
        int colon = listen.lastIndexOf(':');
        return new InetSocketAddress(listen.substring(0, colon), Integer.parseInt(listen.substring(colon + 1)));
    }

    /**
     * Waiting times that have no setting. Only tests change them.
     *
     * @param lease how long a node acknowledges entries after its last contact with the metadata leader. A recovery
     *     waits for the leases of the lost nodes to expire
     * @param election how long a Raft group must be without a leader before a suspect log is reported. The other voters
     *     may elect a leader without that log, which takes less time
     * @param steadyForReplicas how long a node that was unreachable must have been back before records are copied to it
     * @param steadyForLeadership how long a node must have been reachable before leadership moves to it, so that
     *     unstable nodes do not become leaders
     */
    public record Waits(Duration lease, Duration election, Duration steadyForReplicas, Duration steadyForLeadership) {

        /** The lease lasts three times as long as a node may be silent, so that it outlasts elections. */
        public static Waits usual(Duration electionMax) {
            return new Waits(
                    Tuning.silenceFor(electionMax).multipliedBy(3),
                    Duration.ofSeconds(4),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(10));
        }
    }

    /**
     * Timeouts, and retention of the Raft log.
     *
     * @param electionMin minimum election timeout
     * @param snapshotBytes applied bytes after which a snapshot is written earlier
     * @param retentionInterval how often leaders look for expired records and producers
     * @param producerExpiry how long a producer without batches is remembered
     * @param segmentBytes size of a Raft log segment; the log is purged by whole segments
     * @param entriesKept number of entries that a follower can lag and still catch up from the Raft log
     * @param replaceAfter how long a node is unreachable before its replicas are re-created on other nodes, if there
     *     are any
     * @param copiedBytesPerSecond maximum bandwidth at which the node copies records from others, 0 for none
     */
    public record Tuning(
            Duration electionMin,
            Duration electionMax,
            Duration snapshotInterval,
            long snapshotBytes,
            Duration retentionInterval,
            Duration producerExpiry,
            long segmentBytes,
            long entriesKept,
            Duration replaceAfter,
            long copiedBytesPerSecond,
            Waits waits) {

        /** How long a node may be silent before it counts as unreachable: 3 s, or more with slower elections. */
        public Duration silenceMax() {
            return silenceFor(electionMax);
        }

        private static Duration silenceFor(Duration electionMax) {
            return Duration.ofMillis(Math.max(SILENCE_MIN.toMillis(), 2 * electionMax.toMillis()));
        }

        /**
         * The maximum time that a replica may need to catch up if it is to become leader. A leadership transfer must
         * cost less than a leader failure.
         */
        public Duration takeoverMax() {
            return electionMin;
        }

        /** For servers: a failed leader is replaced within 2 s, and a pause of half a second starts no election. */
        public static final Tuning DEFAULT = new Tuning(
                Duration.ofMillis(600),
                Duration.ofMillis(1200),
                Duration.ofSeconds(60),
                256L << 20,
                Duration.ofMinutes(1),
                Duration.ofDays(1),
                16 << 20,
                256,
                Duration.ofMinutes(15),
                0,
                Waits.usual(Duration.ofMillis(1200)));
    }
}
