package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.PartitionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state that a node reports while it replays its Raft logs. */
class ReplayIT {

    private static final int GROUPS = 8;
    private static final Pattern PROGRESS = Pattern.compile("data-\\d+ \\(at entry (\\d+) of (\\d+)\\)");

    @TempDir
    Path directory;

    /** Repeated, because each group could become ready too early while its leader's first entry is in flight. */
    @Test
    void isNotReadyBeforeAllIsApplied() throws Exception {
        // Given
        var voters = Map.of(1, RaftFixture.freeAddress());
        var options = RaftFixture.options(1, directory, GROUPS, voters);
        var faults = new RecordedFaults();
        var first = RaftFixture.open(options, faults);
        RaftFixture.await(
                "ready", RaftCluster.AWAIT_TIMEOUT, () -> first.cluster().ready());
        var topic = done(first.createTopic(new NewTopic("orders", GROUPS, 1, Map.of()), ChangeOptions.DEFAULT));
        for (var partition : topic.partitions().toList()) {
            done(first.append(partition, durable(batch("kept"))));
        }
        first.close();
        delete(directory.resolve("snapshots"));
        var gate = new GatedReplicaStore();

        // When
        try (var again = RaftFixture.open(options, faults, gate::before);
                var _ = gate) {
            RaftFixture.await(
                    "leaders of all groups",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> reason(again).startsWith("the node is catching up"));
            gate.awaitArrival();
            var reason = reason(again);

            // Then
            for (int group : topic.groups()) {
                assertTrue(reason.contains("data-" + group), reason + " lacks group " + group);
            }
            RaftFixture.await(
                    "the progress of a group that stands at the gate",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> PROGRESS.matcher(reason(again))
                            .results()
                            .anyMatch(found -> Long.parseLong(found.group(1)) > 0
                                    && Long.parseLong(found.group(1)) < Long.parseLong(found.group(2))));
            RaftFixture.await(
                    "a group that stands at the gate, and the metadata's topic",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> topic.partitions().anyMatch(id -> again.status(id) instanceof Outcome.Done<PartitionStatus>));
            for (var partition : topic.partitions().toList()) {
                // A group that has not replayed the topic yet reports that.
                if (again.status(partition) instanceof Outcome.Done<PartitionStatus>(var status)) {
                    assertEquals(OptionalInt.empty(), status.leader());
                    // Appends are accepted and wait until the replay is complete.
                    assertEquals(
                            OptionalInt.of(1), done(again.replicas(partition)).leader());
                }
            }
            gate.close();
            RaftFixture.await(
                    "ready again",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> again.cluster().ready());
            for (var partition : topic.partitions().toList()) {
                assertEquals(1, valuesFrom(again, partition, 0).size());
            }
        }
        faults.assertNoBug();
    }

    private static String reason(RaftBackend node) {
        return node.cluster().notReadyReason();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
