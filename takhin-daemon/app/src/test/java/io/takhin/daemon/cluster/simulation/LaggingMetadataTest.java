package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of a data group answers its peers, but gets no entries of the metadata group. */
@Tag("long")
class LaggingMetadataTest {

    private SimulatedCluster cluster;
    private Commands commands;
    private SimulatedMachine metadataLeader;
    private SimulatedMachine lagging;

    @BeforeEach
    void createCluster(@TempDir Path directory) {
        cluster = new SimulatedCluster(new EventLoop(1, false), directory, PlantedBug.NONE);
        commands = new Commands(cluster);
    }

    @Test
    void aDeletedTopicIsNotPlacedAgain() {
        cluster.run(() -> {
            // Given
            startLagging();
            var partitions = cluster.partitions();
            assertEquals(1, writable(partitions));

            // When
            commands.deleteTopic("orders");
            cluster.outside().pass(Duration.ofSeconds(4));

            // Then
            assertEquals(0, writable(partitions));
        });
    }

    @Test
    void otherNodesReportItWhileItsLeaseIsExpired() {
        cluster.run(() -> {
            // Given
            startLagging();
            commands.createTopic(new NewTopic("missed", 1, 3, Map.of()));

            // When
            cluster.outside().pass(Duration.ofSeconds(20));

            // Then
            assertTrue(isReported());
            cluster.network().heal();
            cluster.outside().pass(Duration.ofSeconds(5));
            assertFalse(isReported());
        });
    }

    /** Each node has the only replica of a partition, so that no other node can take over. */
    private void startLagging() {
        cluster.form(Collections.nCopies(3, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 3, 1, Map.of()));
        cluster.outside().pass(Duration.ofSeconds(3));
        metadataLeader = cluster.machine(
                cluster.leader(cluster.metadataGroup()).orElseThrow().id());
        lagging = cluster.machine(metadataLeader.id() % 3 + 1);
        commands.avoid(List.of(lagging));
        cluster.network().withholdMetadata(lagging.id());
    }

    /** The number of partitions for which the lagging node acknowledges a record as their leader. */
    private long writable(List<PartitionId> partitions) {
        return partitions.stream()
                .map(id -> cluster.call(
                        lagging,
                        Duration.ofSeconds(10),
                        backend -> backend.append(
                                        id, new AppendRequest(Records.batch("a"), AppendOrigin.CLIENT, true, true))
                                .join()))
                .filter(Outcome.Done.class::isInstance)
                .count();
    }

    private boolean isReported() {
        return cluster.call(metadataLeader, Duration.ofSeconds(10), _ -> metadataLeader.health()).reasons().stream()
                .anyMatch(reason -> reason.is(Problem.NODE_NOT_SERVING)
                        && reason.message().contains("lost contact with the metadata leader"));
    }
}
