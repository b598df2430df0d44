package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the portable {@code OperatingSystem} and a selector other than epoll. */
@Tag("long")
class PortableSystemIT {
    @Test
    void aClusterKeepsItsRecordsOverAKillOfAllNodes(@TempDir Path directory) throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // Given
            cluster.set(
                    "JAVA_TOOL_OPTIONS",
                    "-Dtakhin.portable=true -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.PollSelectorProvider");
            cluster.startVoters(1, 2, 3);
            try (var admin = MirrorRig.admin(cluster.kafka(1));
                    var producer = MirrorRig.producer(cluster.kafka(1), Map.of())) {
                MirrorRig.createTopic(admin, "orders", 100, Map.of());
                MirrorRig.send(producer, "orders", 0, 1000);
            }
            cluster.call(1, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("1", false))
                    .snapshots()
                    .forEach(taken -> assertEquals("", taken.problem()));

            // When
            for (int id = 1; id <= 3; id++) {
                cluster.kill(id);
            }
            cluster.startVoters(1, 2, 3);

            // Then
            assertEquals(1000, MirrorRig.committed(cluster.kafka(2), "orders").size());
            cluster.await("health", () -> cluster.health(1).problems().isEmpty());
        }
    }
}
