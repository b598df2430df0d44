package io.takhin.daemon.app.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskOutlookTest {

    private static final long GIB = 1L << 30;

    private final DiskOutlook outlook = new DiskOutlook(GIB);

    private Optional<String> at(long minute, long freeGib) {
        return outlook.warning(TimeUnit.MINUTES.toNanos(minute), freeGib * GIB, 1000 * GIB);
    }

    @Test
    void warnsBelowATenth() {
        assertEquals(Optional.empty(), at(0, 101));
        assertEquals(Optional.of("has 99.0 GiB of 1000.0 GiB free"), at(1, 99));
    }

    @Test
    void warnsOfAHalfEmptyDiskThatFillsWithinHoursUntilItsGrowthEnds() {
        for (int minute = 0; minute < 15; minute++) {
            assertEquals(Optional.empty(), at(minute, 571 - 2L * minute));
        }

        var warning = at(15, 541).orElseThrow();

        assertTrue(warning.endsWith("records are refused in about 4h 30m"), warning);
        assertEquals(Optional.empty(), at(45, 541));
    }

    @Test
    void ignoresWhatRetentionFreesAgain() {
        for (int minute = 0; minute < 600; minute++) {
            assertEquals(Optional.empty(), at(minute, 300 - minute % 10));
        }
    }
}
