package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery restarts the daemon within its process, where one remaining thread keeps all of the old one's memory. */
class ClosedDaemonIT {

    @Test
    void leavesNoThreadIfItNeverHadAConsumerGroup(@TempDir Path directory) throws Exception {
        // Given: the first start also creates the threads that belong to the process
        List<Thread> threads;
        try (var cluster = new EmbeddedCluster(directory, 1)) {
            cluster.form();
            cluster.stop(1);
            // Tells its threads from those of nodes that other tests share.
            var group = new ThreadGroup("node");
            Thread.ofPlatform().group(group).start(() -> cluster.start(1)).join();
            cluster.awaitHealthy();
            threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> group.equals(thread.getThreadGroup()))
                    .filter(thread -> thread.getName().matches("takhin-.*|.*coordinator.*"))
                    .toList();

            // When
            cluster.stop(1);
        }

        // Then
        assertTrue(threads.stream().anyMatch(thread -> thread.getName().startsWith("group-coordinator")));
        for (var thread : threads) {
            assertTrue(thread.join(Duration.ofSeconds(70)), thread.getName());
        }
    }
}
