package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Writes to every partition and reads the records back, and checks the first invariant: nothing that was acknowledged
 * is lost while a majority of its data group survives. After the loss of a majority, that still holds for the records
 * that all survivors have.
 */
final class Clients {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Topics with this in their name get larger records, so that the sizes of data groups differ. */
    static final String LARGE = "large";

    private static final class History {
        /** The acknowledged values by offset. */
        final Map<Long, String> records = new TreeMap<>();

        /** When the last request was sent whose record could be read back. */
        long servedMs;

        /** When its data group was last seen without a surviving majority. */
        long lostMs = -1;

        /** The lowest offset from which an accepted plan discards records. */
        long discardedOffset = Long.MAX_VALUE;
    }

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Map<PartitionId, History> histories = new LinkedHashMap<>();
    private long values;
    private boolean losesOnlyByPlan;

    Clients(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.loop = cluster.loop();
    }

    void start() {
        cluster.outside().every(INTERVAL, this::write);
    }

    /** From now on, the loss of a majority excuses only what is passed to {@link #accept}. */
    void loseOnlyByPlan() {
        losesOnlyByPlan = true;
    }

    /** Discards the records that a plan names, also those that are acknowledged before it is carried out. */
    void accept(ClusterRecover.Plan plan) {
        for (var end : plan.groups().stream()
                .flatMap(group -> group.partitions().stream())
                .toList()) {
            var partition = cluster.metadata().topic(end.topic()).orElseThrow().partition(end.partition());
            var history = history(partition);
            history.discardedOffset = Math.min(history.discardedOffset, end.damaged() ? 0 : end.endOffset());
            noteLoss(partition, history.discardedOffset);
        }
    }

    private void write() {
        var partitions = cluster.partitions();
        histories.keySet().retainAll(Set.copyOf(partitions));
        if (!losesOnlyByPlan) {
            noteLosses();
        }
        for (var partition : partitions) {
            history(partition);
            cluster.outside().schedule(loop.between(0, INTERVAL.toMillis()), () -> write(partition));
        }
    }

    private History history(PartitionId partition) {
        return histories.computeIfAbsent(partition, _ -> {
            var history = new History();
            history.servedMs = loop.nowMs();
            return history;
        });
    }

    /** Writes at the true leader, as a Kafka client soon does, and sometimes through any node, as commands do. */
    private void write(PartitionId partition) {
        cluster.groupOf(partition)
                .flatMap(group -> cluster.leader(cluster.dataGroup(group)))
                .ifPresent(leader -> write(partition, cluster.machine(leader.id()), true));
        var serving = cluster.machines(SimulatedMachine::isServing);
        if (!serving.isEmpty() && loop.random().nextInt(8) == 0) {
            write(partition, loop.any(serving), false);
        }
    }

    private void write(PartitionId partition, SimulatedMachine machine, boolean leaderOnly) {
        if (!machine.isServing() || cluster.groupOf(partition).isEmpty()) {
            return;
        }
        var value = "v" + values++ + (cluster.name(partition).contains(LARGE) ? "-".repeat(600) : "");
        var request = new AppendRequest(Records.batch(value), AppendOrigin.CLIENT, true, leaderOnly);
        var backend = machine.backend();
        long sentMs = loop.nowMs();
        machine.process().start(() -> {
            if (backend.append(partition, request).join() instanceof Outcome.Done<Appended>(var appended)) {
                acknowledged(partition, appended.baseOffset(), value, sentMs);
                if (read(backend, partition, appended.baseOffset()).contains(appended.baseOffset() + "=" + value)) {
                    history(partition).servedMs = Math.max(sentMs, history(partition).servedMs);
                }
            }
        });
    }

    private static List<String> read(Backend backend, PartitionId partition, long offset) {
        try {
            var outcome = backend.read(partition, new ReadRequest(offset, 1, true, Isolation.READ_COMMITTED))
                    .join();
            return outcome instanceof Outcome.Done<ReadResult>(var result) ? Records.valuesIn(result) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void acknowledged(PartitionId partition, long offset, String value, long sentMs) {
        var history = history(partition);
        cluster.count("records");
        if (sentMs > history.lostMs
                && offset < history.discardedOffset
                && cluster.groupOf(partition).isPresent()) {
            var before = history.records.put(offset, value);
            loop.check(
                    before == null,
                    () -> "two records were acknowledged at offset " + offset + " of " + cluster.name(partition));
        }
    }

    /** When the last record was sent that a partition accepted and returned to a read_committed consumer. */
    long servedMs(PartitionId partition) {
        return history(partition).servedMs;
    }

    /** Discards the records that may be lost because a data group has permanently lost its majority. */
    void noteLosses() {
        var lost = new HashMap<Integer, Boolean>();
        histories.forEach((partition, history) -> cluster.groupOf(partition)
                .filter(group -> lost.computeIfAbsent(
                        group, _ -> cluster.lacksMajorityWithout(cluster.dataGroup(group), SimulatedMachine::isGone)))
                .ifPresent(group -> {
                    history.lostMs = loop.nowMs();
                    var voters = cluster.configuration(cluster.dataGroup(group), machine -> !machine.isGone())
                            .orElse(RaftConfiguration.NONE);
                    long kept = cluster.machines(machine -> !machine.isGone() && voters.votes(machine.id())).stream()
                            .mapToLong(machine -> machine.disk().log(partition).end())
                            .min()
                            .orElse(0);
                    history.records.keySet().removeIf(offset -> offset >= kept);
                }));
    }

    /** Discards the records of a partition from an offset on. */
    void noteLoss(PartitionId partition, long offset) {
        history(partition).records.keySet().removeIf(each -> each >= offset);
    }

    /**
     * Checks that every replica has the acknowledged records, and that leader epochs never decrease. Call it when the
     * cluster is healthy.
     */
    void checkReplicas(Map<PartitionId, Long> acknowledgedBefore) {
        acknowledgedBefore.forEach((partition, end) -> {
            var voters = cluster.configuration(
                            cluster.dataGroup(cluster.groupOf(partition).orElseThrow()), machine -> !machine.isGone())
                    .orElseThrow();
            for (var machine : cluster.machines(machine -> voters.votes(machine.id()))) {
                checkReplica(partition, end, machine);
            }
        });
    }

    /** The end of the acknowledged records of each partition. */
    Map<PartitionId, Long> acknowledgedEnds() {
        var ends = new LinkedHashMap<PartitionId, Long>();
        for (var partition : cluster.partitions()) {
            ends.put(partition, history(partition).records.keySet().stream().reduce(-1L, Math::max) + 1);
        }
        return ends;
    }

    private void checkReplica(PartitionId partition, long end, SimulatedMachine machine) {
        var found = new HashMap<Long, String>();
        int epoch = 0;
        for (var stored : machine.disk().log(partition).batches()) {
            var batch = MemoryRecords.readableRecords(ByteBuffer.wrap(stored.bytes()))
                    .firstBatch();
            loop.check(
                    batch.partitionLeaderEpoch() >= epoch,
                    () -> "the leader epoch of " + cluster.name(partition) + " decreases at offset " + stored.base());
            epoch = batch.partitionLeaderEpoch();
            found.put(
                    stored.base(),
                    StandardCharsets.UTF_8
                            .decode(batch.iterator().next().value())
                            .toString());
        }
        history(partition)
                .records
                .forEach((offset, value) -> loop.check(
                        offset >= end || value.equals(found.get(offset)),
                        () -> "node " + machine.id() + " lacks the record that was acknowledged at offset " + offset
                                + " of " + cluster.name(partition)));
    }
}
