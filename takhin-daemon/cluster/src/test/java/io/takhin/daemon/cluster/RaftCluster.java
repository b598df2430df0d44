package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Several nodes in this JVM, on loopback. */
final class RaftCluster implements AutoCloseable {

    /** With less free space than this, nodes refuse records. */
    static final long RESERVE_BYTES = 1000;

    static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final int dataGroups;
    private final RaftOptions.Tuning tuning;
    private final Map<Integer, String> voters = new TreeMap<>();
    private final Map<Integer, RaftBackend> running = new TreeMap<>();
    private final Map<Integer, UnaryOperator<ReplicaStore>> logs = new TreeMap<>();

    /** The free space on the disks of all nodes. */
    private volatile long freeBytes = 1L << 40;

    /** How far the clocks of all nodes are ahead. */
    private volatile Duration ahead = Duration.ZERO;

    private final Map<Integer, Duration> skews = new ConcurrentHashMap<>();

    private final RecordedFaults faults = new RecordedFaults();

    RaftCluster(Path directory, int nodes, int dataGroups, RaftOptions.Tuning tuning) throws IOException {
        this.directory = directory;
        this.dataGroups = dataGroups;
        this.tuning = tuning;
        for (int id = 1; id <= nodes; id++) {
            voters.put(id, RaftFixture.freeAddress());
        }
    }

    static RaftCluster start(Path directory, int nodes, int dataGroups) throws IOException {
        return start(directory, nodes, dataGroups, RaftFixture.tuning());
    }

    static RaftCluster start(Path directory, int nodes, int dataGroups, RaftOptions.Tuning tuning) throws IOException {
        var cluster = new RaftCluster(directory, nodes, dataGroups, tuning);
        cluster.voters.keySet().forEach(cluster::startNode);
        cluster.awaitReady();
        return cluster;
    }

    RaftBackend startNode(int id) {
        return start(RaftFixture.options(id, directory(id), dataGroups, voters));
    }

    /** An initial voter that listens on another address than configured on the others, or uses another directory. */
    RaftBackend startNode(int id, String listen, Path data) {
        return start(new RaftOptions(
                id,
                listen,
                address(id),
                RaftFixture.CLUSTER_ID,
                false,
                dataGroups,
                voters,
                data,
                3,
                1,
                tuning,
                NodeTls.NONE));
    }

    /** Restarts a node at a new Raft address, waits until all are ready, and returns the address. */
    String move(int id) throws IOException {
        var address = RaftFixture.freeAddress();
        stop(id);
        start(RaftFixture.options(id, address, directory(id), dataGroups, voters.containsKey(id) ? voters : Map.of()));
        awaitReady();
        return address;
    }

    /** Modifies the partition logs of a node from its next start on. */
    void modifyLogs(int id, UnaryOperator<ReplicaStore> modification) {
        logs.put(id, modification);
    }

    /** The address of a node in the list of initial voters. */
    String address(int id) {
        return voters.get(id);
    }

    /** A node that is not a member until it is added. */
    NodeAddress startNewcomer(int id) throws IOException {
        var address = RaftFixture.freeAddress();
        start(RaftFixture.options(id, address, directory(id), dataGroups, Map.of()));
        return new NodeAddress(id, address);
    }

    private RaftBackend start(RaftOptions options) {
        InstantSource clock = () -> Instant.now().plus(ahead).plus(skews.getOrDefault(options.nodeId(), Duration.ZERO));
        try {
            var backend = RaftFixture.open(
                    RaftFixture.withTuning(options, tuning),
                    faults,
                    logs.getOrDefault(options.nodeId(), UnaryOperator.identity()),
                    new FreeSpaceGuard(() -> freeBytes, RESERVE_BYTES),
                    clock.withZone(ZoneOffset.UTC));
            running.put(options.nodeId(), backend);
            return backend;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The initial voters. */
    Membership membership() {
        return new Membership(
                voters.entrySet().stream()
                        .map(voter -> new NodeAddress(voter.getKey(), voter.getValue()))
                        .toList(),
                List.of());
    }

    Path directory(int id) {
        return directory.resolve("node-" + id);
    }

    void stop(int id) {
        running.remove(id).close();
    }

    RaftBackend node(int id) {
        return running.get(id);
    }

    Map<Integer, RaftBackend> nodes() {
        return running;
    }

    void freeBytes(long bytes) {
        freeBytes = bytes;
    }

    /** Lets time pass on the clocks of all nodes. */
    void pass(Duration time) {
        ahead = ahead.plus(time);
    }

    /** Sets how far the clock of one node is ahead of the others. */
    void skew(int id, Duration skew) {
        skews.put(id, skew);
    }

    RecordedFaults faults() {
        return faults;
    }

    void awaitReady() {
        running.forEach((id, node) -> {
            try {
                RaftFixture.await(
                        "node " + id + " ready",
                        AWAIT_TIMEOUT,
                        () -> node.cluster().ready());
            } catch (AssertionError e) {
                throw new AssertionError("node " + id + ": " + node.cluster().notReadyReason(), e);
            }
        });
    }

    /** Suspends leader balancing, which starts ten seconds after the nodes, for a test that depends on who leads. */
    void holdLeaders() throws Exception {
        var hold = MetadataGroup.toBytes(new MetadataCommand.HoldLeaders(Long.MAX_VALUE));
        Records.done(node(1).groups.metadata().client().command(hold, AWAIT_TIMEOUT));
    }

    /** The node that leads a partition, once all running nodes agree on it. */
    int leader(PartitionId partition) {
        var leader = new AtomicInteger();
        RaftFixture.await("a leader of " + partition, AWAIT_TIMEOUT, () -> {
            leader.set(agreed(partition));
            return leader.get() >= 0;
        });
        return leader.get();
    }

    private int agreed(PartitionId partition) {
        int leader = -1;
        for (var node : running.values()) {
            if (!(node.status(partition) instanceof Outcome.Done<PartitionStatus>(var status))
                    || status.leader().isEmpty()
                    || !running.containsKey(status.leader().getAsInt())
                    || (leader >= 0 && leader != status.leader().getAsInt())) {
                return -1;
            }
            leader = status.leader().getAsInt();
        }
        return leader;
    }

    @Override
    public void close() {
        // All nodes hand over first, because a transfer to a node that has just stopped waits for its timeout.
        running.values().forEach(RaftBackend::handOver);
        running.values().forEach(RaftBackend::close);
        faults.assertNoBug();
    }
}
