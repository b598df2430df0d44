package io.takhin.daemon.resilience;

import static io.takhin.daemon.resilience.DelayedProducersIT.TIMEOUT;
import static io.takhin.daemon.resilience.DelayedProducersIT.flood;
import static io.takhin.daemon.resilience.DelayedProducersIT.reasons;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.memory.ProducerMemory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A further case of {@link DelayedProducersIT}. */
@Tag("soak")
class UnequalHeapsIT {

    @TempDir
    private Path directory;

    @Test
    void aLeaderWithALargeHeapDelaysNewProducersForAFollowerWithASmallOne() throws Exception {
        try (var cluster = ProcessCluster.startWithLinks(
                        directory,
                        2,
                        id -> JavaCommand.ofNode(
                                ServeMain.class, id == 1 ? "-Xmx2g" : "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"));
                var admin = cluster.client(1)) {
            // Given
            admin.call(
                    AdminMethods.TOPIC_CREATE, new TopicCreate.Request("flood", 1, 2, Map.of(), false, false), TIMEOUT);
            cluster.await("both nodes are healthy", () -> reasons(admin).isEmpty());
            admin.call(AdminMethods.NODE_DRAIN, new NodeDrain.Request("2", true, false, null), TIMEOUT);

            // When
            var refusal = flood(admin);

            // Then
            assertEquals(ProducerMemory.DELAYED, refusal.message());
            cluster.await("the health reports the delay", () -> reasons(admin).contains("producers-delayed"));
        }
    }
}
