package io.takhin.daemon.cluster;

/** Replaces the waiting times that have no setting. */
public final class OtherWaits {

    private OtherWaits() {}

    /** A copy of a node's options with other waiting times. */
    public static RaftOptions in(RaftOptions options, RaftOptions.Waits waits) {
        return new RaftOptions(
                options.nodeId(),
                options.listen(),
                options.raft(),
                options.clusterId(),
                options.clusterIdConfigured(),
                options.dataGroups(),
                options.initialVoters(),
                options.directory(),
                options.replicationFactor(),
                options.partitions(),
                in(options.tuning(), waits),
                options.tls());
    }

    /** A copy of a tuning with other waiting times. */
    static RaftOptions.Tuning in(RaftOptions.Tuning tuning, RaftOptions.Waits waits) {
        return new RaftOptions.Tuning(
                tuning.electionMin(),
                tuning.electionMax(),
                tuning.snapshotInterval(),
                tuning.snapshotBytes(),
                tuning.retentionInterval(),
                tuning.producerExpiry(),
                tuning.segmentBytes(),
                tuning.entriesKept(),
                tuning.replaceAfter(),
                tuning.copiedBytesPerSecond(),
                waits);
    }
}
