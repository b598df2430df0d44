package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.daemon.DiskImages;
import io.takhin.testing.SmallDisks;
import io.takhin.testing.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three producing nodes in separate processes, each with a disk of its own that becomes full to the last byte, hangs,
 * or loses what was not synced. {@code -Dtakhin.seed} and {@code -Dtakhin.faults} change the seed and the number of
 * random faults.
 */
@Tag("long")
class DiskFaultsIT {

    private static final long SEED = Long.getLong("takhin.seed", 42);
    private static final int FAULTS = Integer.getInteger("takhin.faults", 6);
    private static final int DISK_MIB = 192;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(150);

    /** A leader opens a new connection, and sends its entries again, after a shorter silence. */
    private static final Duration HANG = Duration.ofSeconds(14);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 5, unit = TimeUnit.HOURS)
    void eachNodeReturnsByItselfAndNothingIsLost() throws Exception {
        System.out.println("seed " + SEED);
        var random = new Random(SEED);
        try (var disks = new DiskImages(directory.resolve("images"));
                var nodes = new ProducerWorkload(directory)) {
            // Given
            startAll(nodes, disks);

            // When
            for (int fault = 0; fault < FAULTS; fault++) {
                var ids = new ArrayList<>(ProducerWorkload.IDS);
                Collections.shuffle(ids, random);
                var affected = ids.subList(0, 1 + fault % ProducerWorkload.IDS.size());
                elapse(Duration.ofMillis(random.nextInt(1500)));
                // Six faults have both kinds on one, two and all nodes.
                if (fault % 2 == 1) {
                    fill(nodes, affected, Duration.ofMillis(random.nextInt(6000)));
                } else {
                    losePower(nodes, disks, affected);
                }
                nodes.awaitProgress("seed " + SEED + ", fault " + fault + " on " + affected, AWAIT_TIMEOUT);
            }
            nodes.end();

            // Then
            Tally.print(FAULTS, nodes.verify("seed " + SEED));
        }
    }

    @Test
    void entriesOnADiskThatHangsDoNotCountForAMajority() throws Exception {
        try (var disks = new DiskImages(directory.resolve("images"));
                var nodes = new ProducerWorkload(directory)) {
            // Given: node 1 needs node 2 for a majority, whose disk hangs
            startAll(nodes, disks);
            nodes.cluster().kill(3);
            nodes.awaitProgressOfAllPartitions(AWAIT_TIMEOUT);
            disks.freeze(nodes.cluster().data(2));
            elapse(HANG);

            // When: node 2 loses what was not synced, and node 1 is away until the others have continued
            nodes.cluster().process(2).destroyForcibly();
            disks.thaw(nodes.cluster().data(2));
            nodes.cluster().kill(2);
            nodes.cluster().kill(1);
            disks.losePower(nodes.cluster().data(2));
            nodes.start(2, "");
            nodes.start(3, "");
            nodes.awaitLine(2, "ready");
            nodes.awaitLine(3, "ready");
            nodes.start(1, "");
            nodes.end();

            // Then
            assertTrue(nodes.verify("a disk that hangs") > 0);
        }
    }

    private static void startAll(ProducerWorkload nodes, DiskImages disks) throws IOException {
        for (int id : ProducerWorkload.IDS) {
            assumeTrue(
                    disks.mount(nodes.cluster().data(id), DISK_MIB), "disks of its own need a user who may mount some");
        }
        nodes.rememberProducers();
        for (int id : ProducerWorkload.IDS) {
            nodes.start(id, "");
        }
        for (int id : ProducerWorkload.IDS) {
            nodes.awaitLine(id, "ready");
        }
    }

    /** Fills disks for a time, and starts the nodes that ended. */
    private static void fill(ProducerWorkload nodes, List<Integer> ids, Duration time) throws Exception {
        for (int id : ids) {
            SmallDisks.fill(nodes.cluster().data(id), 0);
        }
        elapse(time);
        for (int id : ids) {
            SmallDisks.empty(nodes.cluster().data(id));
        }
        // A write that has failed already crashes its node soon.
        elapse(Duration.ofMillis(500));
        for (int id : ids) {
            if (!nodes.cluster().isAlive(id)) {
                nodes.start(id, "");
            }
        }
    }

    private static void losePower(ProducerWorkload nodes, DiskImages disks, List<Integer> ids) throws Exception {
        for (int id : ids) {
            nodes.cluster().kill(id);
            disks.losePower(nodes.cluster().data(id));
        }
        for (int id : ids) {
            nodes.start(id, "");
        }
    }

    private static void elapse(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
