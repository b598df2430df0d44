package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.harness.ProcessCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The deletion of a mirror's topics waits for a restore point, while another operator promotes one of them. */
@Tag("long")
class MirrorDeletionIT {

    @Test
    void keepsThePromotedTopic(@TempDir Path directory) throws Exception {
        try (var silentStore = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var source = new ScriptedSource("orders", 1, Map.of(), (_, _) -> new byte[0]);
                var cluster = new ProcessCluster(directory, 1)) {
            // Given
            cluster.set(
                    "TAKHIN_BACKUP_URL",
                    "s3://backup/takhin?region=us-east-1&endpoint=http://127.0.0.1:" + silentStore.getLocalPort());
            cluster.set("AWS_ACCESS_KEY_ID", "id");
            cluster.set("AWS_SECRET_ACCESS_KEY", "secret");
            cluster.startVoters(1);
            var mirror = new MirrorRig(cluster);
            mirror.create(MirrorRig.plain(source.address()), ".*");
            mirror.await("orders", State.CURRENT);
            var deletion = CompletableFuture.runAsync(mirror::deleteWithTopics);
            mirror.await("orders", State.PAUSED);

            // When
            mirror.pause(false);
            mirror.promote(true, "orders");

            // Then
            var failure = assertThrows(ExecutionException.class, deletion::get).getCause();
            assertEquals(
                    ErrorCode.PARTIAL,
                    assertInstanceOf(TakhinException.class, failure).error().code());
            try (var admin = MirrorRig.admin(cluster.kafka(1))) {
                assertEquals(Set.of("orders"), admin.listTopics().names().get());
            }
        }
    }
}
