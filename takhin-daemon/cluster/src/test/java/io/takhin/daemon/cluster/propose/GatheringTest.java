package io.takhin.daemon.cluster.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GatheringTest {

    private static final int BATCH = 64 << 10;
    private static final long MS = 1_000_000;

    private final Gathering gathering = new Gathering();

    @Test
    void nothingWaitsAfterASmallEntry() {
        // When
        gathering.answered(Gathering.AFTER_BYTES - 1, 5 * MS, 100, 0);

        // Then
        assertEquals(0, gathering.remainingNanos(100, 0));
    }

    @Test
    void aProducerWithOneRequestInFlightNeverWaits() {
        // When
        gathering.answered(BATCH, 5 * MS, 0, 0);

        // Then
        assertEquals(0, gathering.remainingNanos(BATCH, MS));
    }

    @Test
    void theWaitForProducersIsNoLongerThanTheLastCommit() {
        // When
        gathering.answered(4 * BATCH, 2 * MS, BATCH, 0);

        // Then
        assertEquals(2 * MS, gathering.remainingNanos(BATCH, 0));
        assertEquals(0, gathering.remainingNanos(BATCH, 2 * MS));
    }

    @Test
    void announcedAppendsShareOneShortWaitWhichTheLastOneEnds() {
        // Given
        gathering.answered(100, 4 * MS, 0, 0);

        // When
        gathering.queued(true, true, 10 * MS);
        gathering.queued(false, true, 10 * MS + 1000);
        long announced = gathering.remainingNanos(200, 10 * MS + 1000);
        gathering.queued(false, false, 10 * MS + 2000);

        // Then
        assertEquals(4 * MS / Gathering.ANNOUNCED_DIVISOR - 1000, announced);
        assertEquals(0, gathering.remainingNanos(300, 10 * MS + 2000));
    }

    @Test
    void aStalledCommitDoesNotLengthenTheWaitForAnnouncedAppends() {
        // Given
        gathering.answered(100, 5000 * MS, 0, 0);

        // When
        gathering.queued(true, true, 0);

        // Then
        assertEquals(Gathering.ANNOUNCED_WAIT_NANOS_MAX, gathering.remainingNanos(100, 0));
    }
}
