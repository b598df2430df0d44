package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.daemon.harness.Polling;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A further case of {@link ShareGroupFaultsIT}. */
@Timeout(value = 1, unit = TimeUnit.HOURS)
@ExtendWith(OneAtATime.class)
@Tag("soak")
class ShareGroupMovesIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void keepsAcknowledgementsWhileDataGroupsSplitAndMove() throws Exception {
        ShareGroupFaultsIT.check(directory, 1, (cluster, workers) -> {
            var changes = new PlacementChanges(
                    cluster,
                    List.of("jobs"),
                    ShareGroupFaultsIT.PARTITIONS,
                    ShareGroupFaultsIT.SEED,
                    new Stalls(),
                    new ReentrantLock());
            try (changes;
                    var admin = cluster.client(1)) {
                cluster.await(
                        "replicas on a new node",
                        () -> admin
                                .call(
                                        AdminMethods.TOPIC_DESCRIBE,
                                        new TopicDescribe.Request("jobs"),
                                        Polling.FAST.timeout())
                                .partitions()
                                .stream()
                                .anyMatch(partition -> partition.replicas().contains("4")
                                        || partition.replicas().contains("5")));
            }
            workers.awaitProgress("after " + changes);
        });
    }
}
