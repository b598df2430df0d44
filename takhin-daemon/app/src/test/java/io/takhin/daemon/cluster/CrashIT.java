package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Tally;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes in separate processes are killed and paused at random while each of them produces. The faults depend on a
 * seed; {@code -Dtakhin.seed} and {@code -Dtakhin.faults} change the seed and the number of faults.
 */
@Tag("soak")
class CrashIT {

    private static final long SEED = Long.getLong("takhin.seed", 42);
    private static final int FAULTS = Integer.getInteger("takhin.faults", 2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 170 + 60L * 10, unit = TimeUnit.SECONDS)
    void keepsEachAcknowledgedRecordOnceAndInOrder() throws Exception {
        try (var nodes = new ProducerWorkload(directory)) {
            // Given
            for (int id : ProducerWorkload.IDS) {
                nodes.start(id, "");
            }
            for (int id : ProducerWorkload.IDS) {
                nodes.awaitLine(id, "ready");
            }
            System.out.println("seed " + SEED);
            var random = new Random(SEED);

            // When
            for (int fault = 0; fault < FAULTS; fault++) {
                elapse(1000 + random.nextInt(2000));
                inject(nodes, 1 + random.nextInt(3), random.nextInt(3), random);
            }
            elapse(2000);
            RaftFixture.await(
                    "who wrote once is forgotten on all nodes",
                    Duration.ofSeconds(90),
                    () -> ProducerWorkload.IDS.stream()
                            .noneMatch(id -> nodes.states().know(NodeProcess.passer(id, 1))));
            nodes.end();

            // Then
            Tally.print(FAULTS, nodes.verify("seed " + SEED));
        }
    }

    private static void inject(ProducerWorkload nodes, int id, int kind, Random random) throws Exception {
        if (kind == 2) {
            assertTrue(nodes.cluster().signal(id, "STOP"));
            elapse(1000 + random.nextInt(4000));
            assertTrue(nodes.cluster().signal(id, "CONT"));
        } else {
            nodes.cluster().kill(id);
            assertEquals(137, nodes.cluster().exit(id), () -> nodes.cluster().tail(id));
            elapse(random.nextInt(3000));
            nodes.start(id, "");
            nodes.awaitLine(id, "ready");
        }
    }

    /** Runs the nodes for this long between two faults. */
    private static void elapse(long ms) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
