package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * SIGTERM at random moments of a start and of a shutdown. {@code -Dtakhin.signals=N} sends more of them,
 * {@code -Dtakhin.seed=N} at the same moments again.
 */
@Tag("soak")
class ShutdownSignalIT {

    private static final int ROUNDS = Integer.getInteger("takhin.signals", 2);
    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int START_MS = 5_000;
    private static final int SHUTDOWN_MS = 500;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsInOrderAtAnyMomentOfAStart(boolean replicated) throws Exception {
        var random = new Random(SEED);
        var flags = flags(replicated);
        for (int round = 0; round < ROUNDS; round++) {
            try (var node = new ProcessCluster(directory, 1)) {
                // Given
                node.launch(1, flags);
                var process = node.process(1);
                int afterMs = random.nextInt(START_MS);
                var when = "seed " + SEED + ", round " + round + ", after " + afterMs + " ms";
                assertFalse(process.waitFor(afterMs, TimeUnit.MILLISECONDS), when);

                // When
                process.destroy();
                process.waitFor(random.nextInt(SHUTDOWN_MS), TimeUnit.MILLISECONDS);
                process.destroy();

                // Then
                assertTrue(process.waitFor(30, TimeUnit.SECONDS), () -> when + ": it does not end:\n" + node.tail(1));
                var log = node.logOfRun(1);
                assertEquals(143, process.exitValue(), () -> when + "\n" + log);
                assertFalse(log.contains("ERROR") || log.contains("error:"), () -> when + "\n" + log);
            }
        }
    }

    private List<String> flags(boolean replicated) throws IOException {
        var flags =
                new ArrayList<>(List.of("--data-dir", directory.resolve("data").toString()));
        flags.addAll(List.of("--admin", "127.0.0.1:0", "--kafka", "127.0.0.1:0"));
        if (replicated) {
            var raft = "127.0.0.1:" + FreePorts.next();
            flags.addAll(List.of("--id", "1", "--raft", raft, "--initial-voters", "1@" + raft));
        }
        return flags;
    }
}
