package io.takhin.daemon.cluster;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Nodes with real storage and short intervals. */
final class RaftFixture {

    static final String CLUSTER_ID = "dGFraGluLXRlc3QtY2x1cw";

    private RaftFixture() {}

    static RaftOptions.Tuning tuning() {
        return new RaftOptions.Tuning(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(60),
                256L << 20,
                Duration.ofSeconds(60),
                Duration.ofDays(1),
                64 << 20,
                256,
                RaftOptions.Tuning.DEFAULT.replaceAfter(),
                RaftOptions.Tuning.DEFAULT.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(Duration.ofSeconds(2)));
    }

    /** Frequent snapshots, and a Raft log that is purged early. */
    static RaftOptions.Tuning withFrequentSnapshots() {
        var usual = tuning();
        return new RaftOptions.Tuning(
                usual.electionMin(),
                usual.electionMax(),
                Duration.ofMillis(500),
                1 << 20,
                usual.retentionInterval(),
                usual.producerExpiry(),
                4 << 20,
                10,
                RaftOptions.Tuning.DEFAULT.replaceAfter(),
                RaftOptions.Tuning.DEFAULT.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(usual.electionMax()));
    }

    /** After how many idle seconds {@link #forgetful} nodes forget a producer. */
    static final String PRODUCER_EXPIRY_S = "takhin.producerExpiryS";

    /** Additionally, producers are forgotten after a short time, which active ones never reach. */
    static RaftOptions.Tuning forgetful() {
        var often = withFrequentSnapshots();
        return new RaftOptions.Tuning(
                often.electionMin(),
                often.electionMax(),
                often.snapshotInterval(),
                often.snapshotBytes(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(Integer.getInteger(PRODUCER_EXPIRY_S, 20)),
                often.segmentBytes(),
                often.entriesKept(),
                RaftOptions.Tuning.DEFAULT.replaceAfter(),
                RaftOptions.Tuning.DEFAULT.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(often.electionMax()));
    }

    /** Additionally, expired records are deleted every second, and slow nodes do not count as dead. */
    static RaftOptions.Tuning forFaultPoints() {
        var often = withFrequentSnapshots();
        return new RaftOptions.Tuning(
                Duration.ofSeconds(4),
                Duration.ofSeconds(6),
                often.snapshotInterval(),
                often.snapshotBytes(),
                Duration.ofSeconds(1),
                often.producerExpiry(),
                often.segmentBytes(),
                often.entriesKept(),
                RaftOptions.Tuning.DEFAULT.replaceAfter(),
                RaftOptions.Tuning.DEFAULT.copiedBytesPerSecond(),
                RaftOptions.Waits.usual(Duration.ofSeconds(6)));
    }

    /** Waits a moment before the next attempt. */
    static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }

    static RaftOptions options(int id, Path data, int dataGroups, Map<Integer, String> voters) {
        return options(id, voters.get(id), data, dataGroups, voters);
    }

    static RaftOptions options(int id, String address, Path data, int dataGroups, Map<Integer, String> voters) {
        return new RaftOptions(
                id, address, address, CLUSTER_ID, false, dataGroups, voters, data, 3, 1, tuning(), NodeTls.NONE);
    }

    static RaftOptions withTuning(RaftOptions o, RaftOptions.Tuning tuning) {
        return new RaftOptions(
                o.nodeId(),
                o.listen(),
                o.raft(),
                o.clusterId(),
                false,
                o.dataGroups(),
                o.initialVoters(),
                o.directory(),
                o.replicationFactor(),
                o.partitions(),
                tuning,
                NodeTls.NONE);
    }

    static RaftBackend open(RaftOptions options, FaultHandler faults) throws IOException {
        return open(options, faults, store -> store);
    }

    /** A node with modified partition logs. */
    static RaftBackend open(RaftOptions options, FaultHandler faults, UnaryOperator<ReplicaStore> logs)
            throws IOException {
        return open(options, faults, logs, new FreeSpaceGuard(() -> Long.MAX_VALUE, 0), Clock.systemUTC());
    }

    /** A node whose disk can be full. */
    static RaftBackend open(
            RaftOptions options,
            FaultHandler faults,
            UnaryOperator<ReplicaStore> logs,
            FreeSpaceGuard space,
            Clock clock)
            throws IOException {
        var rules = new KafkaTopicConfigRules(Map.of());
        var ports = new RaftPorts(
                new HeapMetadataStore(),
                logs.apply(new DiskLogStore(
                        StorageOptions.in(options.directory().resolve("logs")), rules, PartitionTable.onHeap(), clock)),
                rules,
                faults,
                clock,
                () -> new ClusterView.Node(
                        options.nodeId(),
                        options.raft(),
                        "kafka-" + options.nodeId() + ":9092",
                        "admin-" + options.nodeId() + ":7070",
                        true,
                        true),
                () -> new NodeCondition(
                        true,
                        space.refusal().stream()
                                .map(full -> Problem.STORAGE_FULL.reason(full.message()))
                                .toList()),
                space,
                PartitionCapacity.UNKNOWN,
                new StateLimit("producer-state", 1 << 30),
                RetentionLimit.NONE,
                "test");
        return BackendStart.open(options, ports, new PeerPort(options.listenAddress()), (done, total) -> {});
    }

    static String freeAddress() throws IOException {
        return "127.0.0.1:" + FreePorts.next();
    }

    static void await(String what, Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + timeout + ": " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
