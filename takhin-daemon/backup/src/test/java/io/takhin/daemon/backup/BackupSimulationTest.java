package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Seeds;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link BackupSimulation}. {@code -Dtakhin.seed=7} repeats one seed, {@code -Dtakhin.seeds=500} runs more. */
@Tag("long")
class BackupSimulationTest {

    private static final int INTERVALS = 50;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void everyRestorePointIsExactOrFailsItsVerification() {
        // Given
        var seeds = Seeds.byDefault(0, 12);
        var restored = new LongAdder();

        // When
        seeds.forEach(seed ->
                restored.add(new BackupSimulation(seed, new MemoryStore(), SimulatedCluster.Bug.NONE).run(INTERVALS)));

        // Then
        assertTrue(restored.sum() > 15L * seeds.count(), "too few restore points were compared: " + restored);
    }

    @ParameterizedTest
    @CsvSource({
        "UNCHECKED_TRANSACTIONS, is restored in part",
        "LATE_GROUP_OFFSETS, offset is",
        "UNNOTICED_COMPACTION, has other values for its keys",
        "UNNOTICED_DIVERGENCE, lossy-0 has other records"
    })
    void findsAPlantedBug(SimulatedCluster.Bug bug, String finding) throws IOException {
        for (long seed = 0; seed < 100; seed++) {
            try {
                new BackupSimulation(seed, new MemoryStore(), bug).run(INTERVALS);
            } catch (AssertionError e) {
                if (e.getMessage().contains(finding)) {
                    return;
                }
            }
        }
        throw new AssertionError("no seed has found " + bug);
    }
}
