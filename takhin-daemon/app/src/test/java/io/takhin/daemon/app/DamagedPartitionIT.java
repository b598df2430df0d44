package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.daemon.cluster.Recoveries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator's commands make of a damaged partition whose records are in a snapshot. */
@Tag("long")
class DamagedPartitionIT {

    @TempDir
    private Path directory;

    private EmbeddedCluster cluster;

    @BeforeEach
    void write() throws Exception {
        cluster = new EmbeddedCluster(directory, 1);
        cluster.form();
        new AcknowledgedWrites(cluster).write(0);
        cluster.snapshot();
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @Test
    void aRecoveryListsItOnceItsDamageIsKnown() throws IOException {
        // Given
        var before = Recoveries.plan(request -> cluster.recover(1, request));

        // When
        damageNoticeably();

        // Then
        assertEquals(List.of(), before.damaged());
        assertEquals(
                List.of(new ClusterRecover.Partition(AcknowledgedWrites.TOPIC, 0)),
                Recoveries.plan(request -> cluster.recover(1, request)).damaged());
    }

    @Test
    void theHealthOmitsItOnceItsTopicIsDeleted() throws IOException {
        // Given
        damageNoticeably();
        // Without a new snapshot, the log stays open.
        var snapshots = cluster.data(1).resolve("snapshots/data-0");
        Files.move(snapshots, directory.resolve("moved"));
        Files.createFile(snapshots);

        // When
        cluster.call(
                1, AdminMethods.TOPIC_DELETE, new TopicDelete.Request(List.of(AcknowledgedWrites.TOPIC), false, false));

        // Then
        assertEquals("", cluster.problems(1, "log-damaged"));
    }

    private void damageNoticeably() throws IOException {
        flip(segment());
        assertFalse(cluster.call(1, AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request())
                .identical());
        cluster.await("the report", () -> !cluster.problems(1, "log-damaged").isEmpty());
    }

    private Path segment() throws IOException {
        try (var files = Files.walk(cluster.data(1).resolve("logs"))) {
            return files.filter(file -> file.endsWith("topic-0-0/%020d.log".formatted(0)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flip(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }
}
