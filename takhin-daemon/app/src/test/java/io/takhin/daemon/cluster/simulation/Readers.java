package io.takhin.daemon.cluster.simulation;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.cluster.apply.StoredLog;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.group.StoredCommit;
import io.takhin.daemon.port.log.PartitionReplicas;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.ObjIntConsumer;

/**
 * Takes the positions that readers store, and checks the fourth invariant: whenever a position was taken, the reader
 * continues after the last record that it has read and the log still has. So it skips no record, and reads none again.
 * The positions are kept outside the cluster, so every one outlasts every loss.
 */
final class Readers {

    /** A position, with the batches that were read before it. */
    private record Position(String reader, StoredCommit commit, List<StoredLog.Batch> read) {}

    private final SimulatedCluster cluster;
    private final Map<PartitionId, List<Position>> positions = new LinkedHashMap<>();

    Readers(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Takes a position at the end of each partition that has a leader. */
    void read() {
        for (var partition : cluster.partitions()) {
            leader(partition).ifPresent(machine -> read(partition, machine));
        }
    }

    private Optional<SimulatedMachine> leader(PartitionId partition) {
        var group = cluster.groupOf(partition);
        return group.flatMap(number -> cluster.leader(cluster.dataGroup(number)))
                .map(leader -> cluster.machine(leader.id()))
                .filter(machine -> machine.isServing()
                        && machine.backend().metadata().groupOf(partition).equals(group));
    }

    private void read(PartitionId partition, SimulatedMachine machine) {
        var read = batches(partition, machine);
        var node = machine.backend();
        if (read.isEmpty()
                || !(node.replicas(partition) instanceof Outcome.Done<PartitionReplicas>(var replicas))
                || replicas.leader().orElse(-1) != machine.id()) {
            return;
        }
        long offset = read.getLast().last() + 1;
        var taken = positions.computeIfAbsent(partition, _ -> new ArrayList<>());
        ObjIntConsumer<String> commit = (client, epoch) ->
                taken.add(new Position(client, StoredCommit.of(node, client, partition, offset, epoch), read));
        commit.accept(
                "apache-kafka-java", ByteBuffer.wrap(read.getLast().bytes()).getInt(BatchFormat.LEADER_EPOCH));
        commit.accept("librdkafka", -1);
        commit.accept("sarama", 0);
        taken.add(new Position("a share group", new StoredCommit(partition, offset, replicas.leaderEpoch()), read));
    }

    private static List<StoredLog.Batch> batches(PartitionId partition, SimulatedMachine machine) {
        return machine.disk().log(partition).batches();
    }

    /** Checks all positions in existing partitions. Call it when the cluster is healthy. */
    void check() {
        for (var partition : cluster.partitions()) {
            for (var position : positions.getOrDefault(partition, List.of())) {
                for (int attempts = 0;
                        leader(partition)
                                .filter(machine -> check(position, machine))
                                .isEmpty();
                        attempts++) {
                    cluster.loop()
                            .check(
                                    attempts < 20,
                                    () -> "no position in " + cluster.name(partition) + " can be fetched");
                    cluster.outside().pass(Duration.ofMillis(500));
                }
            }
        }
    }

    /** Returns false if the leader has not answered. */
    private boolean check(Position position, SimulatedMachine leader) {
        var commit = position.commit;
        var log = batches(commit.partition(), leader);
        long fetched = cluster.call(leader, Duration.ofSeconds(10), node -> {
            try {
                return commit.fetched(node);
            } catch (CompletionException e) {
                return -1L;
            }
        });
        if (fetched < 0) {
            return false;
        }
        var topic = cluster.metadata().topic(commit.partition().topicId()).orElseThrow();
        long restored = commit.restored(
                        topic.definition(),
                        log.stream()
                                .map(batch -> ByteBuffer.wrap(batch.bytes()))
                                .toList())
                .orElseThrow();
        long expected = log.stream()
                .filter(batch -> position.read.stream().noneMatch(read -> Arrays.equals(read.bytes(), batch.bytes())))
                .mapToLong(StoredLog.Batch::base)
                .reduce(
                        Math.min(
                                commit.offset(),
                                leader.disk().log(commit.partition()).end()),
                        Math::min);
        cluster.count(expected < commit.offset() ? "lowered positions" : "kept positions");
        cluster.loop()
                .check(
                        fetched == expected && restored == expected,
                        () -> position.reader + " has stored " + commit + " of " + cluster.name(commit.partition())
                                + ", now in "
                                + topic.generation(commit.partition().partition()) + ". It continues at " + fetched
                                + ", and after a restore at " + restored + ", instead of " + expected);
        return true;
    }
}
