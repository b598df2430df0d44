package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.Pause;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicDefaults;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.admin.topic.TopicSetDefaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An operator presses Ctrl-C while changes wait for a leader. */
@Tag("long")
class InterruptedChangesIT {

    private static final Map<String, String> MISTYPED = Map.of("retention.ms", "1000");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void makesNoneOfTheChangesWhenTheQuorumReturns() throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3)) {
            // Given
            cluster.form();
            cluster.createTopic("orders", 1, 3, Map.of());
            cluster.lead(2);
            cluster.stop(3);
            cluster.stop(2);
            cluster.await("no leader", () -> !cluster.health(1).ready());
            var defaults = new TopicSetDefaults.Request(MISTYPED, List.of(), false);
            var deletion = new TopicDelete.Request(List.of("orders"), false, false);
            try (var operators = Executors.newCachedThreadPool()) {
                var _ = operators.submit(() -> cluster.call(1, AdminMethods.TOPIC_ALTER, shorten(false)));
                var _ = operators.submit(() -> cluster.call(1, AdminMethods.TOPIC_SET_DEFAULTS, defaults));
                var _ = operators.submit(() -> cluster.call(1, AdminMethods.TOPIC_DELETE, deletion));
                Pause.of(Duration.ofSeconds(1));

                // When
                operators.shutdownNow();
            }
            cluster.await("node 1 notices", () -> cluster.log().split("its client has gone", -1).length == 4);
            cluster.start(2, 3);
            cluster.awaitHealthy();
            cluster.createTopic("later", 1, 3, Map.of());

            // Then
            assertEquals(
                    List.of(new TopicAlter.Difference("retention.ms", null, "1000")),
                    cluster.call(1, AdminMethods.TOPIC_ALTER, shorten(true)).configs());
            assertEquals(
                    Map.of(),
                    cluster.call(1, AdminMethods.TOPIC_DEFAULTS, new TopicDefaults.Request())
                            .configs());
        }
    }

    private static TopicAlter.Request shorten(boolean dryRun) {
        return new TopicAlter.Request("orders", MISTYPED, List.of(), dryRun);
    }
}
