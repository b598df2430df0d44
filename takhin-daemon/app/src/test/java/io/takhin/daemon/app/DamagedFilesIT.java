package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every {@link FileFault} in every kind of file and directory of each type of topic, while the node is stopped, killed
 * or running. Each combination has a topic of its own, so all are damaged at once. The other nodes are drained, so the
 * damaged one keeps the leadership, and clients read from no other.
 */
@Tag("long")
class DamagedFilesIT {

    private static final long SEED = Long.getLong("takhin.seed", 1);

    /** Thirteen records fill a segment. */
    private static final int VALUE_BYTES = 80_000;

    @TempDir
    private Path directory;

    private final Random random = new Random(SEED);
    private final Map<TopicPartition, String> faults = new HashMap<>();
    private ProcessCluster cluster;
    private List<WrittenTopics> topics;

    private enum State {
        STOPPED,
        KILLED,
        RUNNING
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noDamagedFileChangesWhatClientsRead() throws Exception {
        try (var nodes = new ProcessCluster(directory, 3)) {
            cluster = nodes;
            cluster.set("TAKHIN_RAFT_DATA_GROUPS", "1");
            // Readers meet the damage before the background check.
            cluster.set("TAKHIN_STORAGE_SCRUB_RATE", "0B");
            cluster.set("TAKHIN_STORAGE_CLEANER_INTERVAL", "3s");
            // Most partitions of the coordinators are empty, and each one is damaged and repaired four times.
            cluster.set("TAKHIN_GROUPS_OFFSETS_PARTITIONS", "10");
            cluster.set("TAKHIN_TRANSACTIONS_PARTITIONS", "10");
            cluster.startVoters(1, 2, 3);
            try (var compacted = new WrittenTopics(WrittenTopics.Type.COMPACTED, 37, cluster);
                    var plain = new WrittenTopics(WrittenTopics.Type.PLAIN, 37, cluster);
                    var transactional = new WrittenTopics(WrittenTopics.Type.TRANSACTIONAL, 44, cluster)) {
                // Given
                topics = List.of(compacted, plain, transactional);
                fill();
                awaitCompaction(compacted);
                int node = 0;
                for (var state : State.values()) {
                    // When
                    damage(++node, state);

                    // Then
                    check(node, state.name());
                }

                // When
                cluster.terminate(1);
                DurableFiles.deleteTree(logs(1));
                faults.clear();
                restart(1);

                // Then
                check(1, "without logs");
                assertTrue(reasons(1).contains("logs-lost"));
            }
        }
    }

    /** Writes two segments in two epochs, and keeps earlier versions of the files. */
    private void fill() throws Exception {
        lead(2);
        write(3, VALUE_BYTES);
        snapshot();
        for (int node = 1; node <= 3; node++) {
            for (var log : directories(node).values()) {
                var older = older(node, log);
                besideTheNode(log, () -> FileFault.copy(log, older));
            }
        }
        lead(3);
        write(11, VALUE_BYTES);
        write(2, 10);
    }

    private void write(int steps, int valueBytes) throws Exception {
        for (var each : topics) {
            var describe =
                    new TopicDescribe.Request(each.partitions().getFirst().topic());
            int epoch = cluster.call(cluster.leader("data-0"), AdminMethods.TOPIC_DESCRIBE, describe)
                    .partitions()
                    .getFirst()
                    .leaderEpoch();
            for (int step = 0; step < steps; step++) {
                each.write(valueBytes, epoch);
            }
            each.commit();
        }
    }

    private void snapshot() {
        cluster.call(1, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("", false))
                .snapshots()
                .forEach(taken -> assertEquals("", taken.problem()));
    }

    private void awaitCompaction(WrittenTopics compacted) throws IOException {
        for (int node = 1; node <= 3; node++) {
            var logs = directories(node);
            cluster.await(
                    "the compaction",
                    () -> compacted.partitions().stream()
                            .noneMatch(
                                    id -> Files.exists(logs.get(id.toString()).resolve("%020d.log".formatted(0)))));
        }
    }

    private Path logs(int node) {
        return cluster.data(node).resolve("logs");
    }

    private Path older(int node, Path path) {
        return directory.resolve("older-" + node).resolve(logs(node).relativize(path));
    }

    private static List<Path> list(Path parent) throws IOException {
        try (var entries = Files.list(parent)) {
            return entries.filter(path -> !path.getFileName().toString().matches("\\..*|.*\\.tmp"))
                    .sorted()
                    .toList();
        }
    }

    /** The directory of each log by the name of its partition. */
    private Map<String, Path> directories(int node) throws IOException {
        var found = new TreeMap<String, Path>();
        for (var topic : list(logs(node))) {
            list(topic).forEach(log -> found.put(log.getFileName().toString(), log));
        }
        return found;
    }

    private void damage(int node, State state) throws Exception {
        snapshot();
        // These records are in the Raft log and in the segments, but in no snapshot.
        write(1, 10);
        switch (state) {
            case STOPPED -> cluster.terminate(node);
            case KILLED -> cluster.kill(node);
            case RUNNING -> lead(node);
        }
        var logs = directories(node);
        for (var each : topics) {
            damage(node, each.partitions(), logs);
        }
        var donor = logs.get(topics.getFirst().partitions().getFirst().toString());
        for (var name : logs.keySet()) {
            if (name.startsWith("__")) {
                var file = any(list(logs.get(name)));
                any(List.of(FileFault.values())).apply(file, donor.resolve("manifest"), older(node, file), random);
            }
        }
        for (var file : list(cluster.data(node).resolve("meta"))) {
            if (file.getFileName().toString().equals("partitions")) {
                FileFault.FLIPPED.apply(file, file, file, random);
            }
        }
        if (state != State.RUNNING) {
            restart(node);
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** The first log stays intact, and shows which files there are. */
    private void damage(int node, List<TopicPartition> partitions, Map<String, Path> logs) throws IOException {
        var unused = new ArrayDeque<>(partitions);
        var donor = logs.get(unused.remove().toString());
        for (var kind : Stream.concat(list(donor).stream(), Stream.of(donor, donor.getParent()))
                .toList()) {
            for (var fault : FileFault.values()) {
                if (fault.appliesTo(kind)) {
                    assertFalse(unused.isEmpty(), "too few topics for " + list(donor));
                    var id = unused.remove();
                    var path = logs.get(id.toString())
                            .resolve(donor.relativize(kind))
                            .normalize();
                    faults.put(id, fault + " " + path);
                    besideTheNode(path, () -> fault.apply(path, kind, older(node, path), random));
                }
            }
        }
        assertTrue(unused.isEmpty(), "a kind of file is missing in " + list(donor));
    }

    private interface FileOperation {
        void run() throws IOException;
    }

    /** A running node creates and renames temporary files, which makes an operation on their directory start over. */
    private void besideTheNode(Path path, FileOperation operation) {
        cluster.await("an undisturbed operation on " + path, () -> {
            try {
                operation.run();
                return true;
            } catch (IOException | UncheckedIOException e) {
                System.out.println("starting over after " + e);
                return false;
            }
        });
    }

    private void restart(int node) throws IOException {
        cluster.start(node);
        cluster.awaitReady(node);
        lead(node);
    }

    private void lead(int node) {
        drain(node, false);
        IntStream.rangeClosed(1, 3).filter(other -> other != node).forEach(other -> drain(other, true));
        cluster.await("node " + node + " leads", () -> cluster.leader("data-0") == node);
    }

    /** A drain is refused until the node has learnt that its successor is back. */
    private void drain(int node, boolean drained) {
        cluster.await("the drain of node " + node, () -> {
            try {
                return cluster.call(node, AdminMethods.NODE_DRAIN, new NodeDrain.Request("", drained, false, null))
                                .drained()
                        == drained;
            } catch (TakhinException e) {
                return false;
            }
        });
    }

    private List<String> reasons(int node) {
        return cluster.health(node).problems().stream().map(Health.Reason::code).toList();
    }

    private void check(int node, String state) throws Exception {
        for (var each : topics) {
            each.check(node, id -> "seed " + SEED + ", " + state + ", " + faults.getOrDefault(id, id.toString()));
        }
        assertEquals(node, cluster.leader("data-0"));
        cluster.await(
                "equal replicas",
                () -> cluster.call(node, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request())
                        .identical());
        assertTrue(reasons(node).contains("replica-repaired"));
        assertNotEquals(List.of(), cluster.repairs(node));
    }
}
