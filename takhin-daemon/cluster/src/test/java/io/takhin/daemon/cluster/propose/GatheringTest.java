package io.takhin.daemon.cluster.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class GatheringTest {

    private static final int BATCH = 64 << 10;
    private static final long MS = 1_000_000;

    private boolean saturated;
    private final Gathering gathering = new Gathering(() -> saturated);

    @Test
    void nothingWaitsAfterASmallEntry() {
        // Given
        saturated = true;

        // When
        gathering.answered(Gathering.AFTER_BYTES - 1, 5 * MS, 100, 0);

        // Then
        assertEquals(0, gathering.remainingNanos(100, 0));
    }

    @Test
    void aProducerWithOneRequestInFlightNeverWaits() {
        // Given
        saturated = true;

        // When
        gathering.answered(BATCH, 5 * MS, 0, 0);

        // Then
        assertEquals(0, gathering.remainingNanos(BATCH, MS));
    }

    @Test
    void withIdleCoresTheWaitIsNoLongerThanTheLastCommit() {
        assertEquals(2 * MS, waitAfterRounds(10));
    }

    @Test
    void withSaturatedCoresTheWaitGrowsUpToItsLimit() {
        // Given
        saturated = true;

        // When, then
        assertEquals(4 * MS, waitAfterRounds(1));
        assertEquals(Gathering.SATURATED_WAIT_NANOS_MAX, waitAfterRounds(10));
    }

    @Test
    void aRecordAfterAPauseDoesNotWaitAndTheNextWaitIsShortAgain() {
        // Given
        saturated = true;
        assertTrue(waitAfterRounds(10) > 4 * MS);
        gathering.answered(4 * BATCH, 2 * MS, 0, 10_000 * MS);

        // When
        long alone = gathering.remainingNanos(100, 11_000 * MS);
        gathering.proposed(11_000 * MS);

        // Then
        assertEquals(0, alone);
        assertEquals(4 * MS, waitAfterRounds(1));
    }

    /** Each entry commits in 2 ms, and the next one waits for as long as it may. Returns the last wait. */
    private long waitAfterRounds(int rounds) {
        long now = 0;
        long wait = 0;
        for (int round = 0; round < rounds; round++) {
            gathering.answered(4 * BATCH, 2 * MS, BATCH, now);
            wait = gathering.remainingNanos(BATCH, now);
            gathering.proposed(now + wait);
            now += wait + 2 * MS;
        }
        return wait;
    }
}
