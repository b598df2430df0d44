package io.takhin.daemon.cluster.leadership;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ElectionRateTest {

    private final ElectionRate rate = new ElectionRate();

    @Test
    void isHighWhileLeadershipMovesBackAndForthAndUntilAMinuteWithoutElections() {
        // Given: an election and a transfer back every five seconds
        long term = 7;
        long nowMs = 0;
        boolean high = rate.isHigh("data-0", term, nowMs);
        assertFalse(high);

        // When
        while (!high) {
            nowMs += 5_000;
            term += 2;
            high = rate.isHigh("data-0", term, nowMs);
        }

        // Then
        assertTrue(nowMs <= 20_000, "after " + nowMs + " ms");
        assertTrue(rate.isHigh("data-0", term, nowMs + 40_000));
        assertFalse(rate.isHigh("data-0", term, nowMs + 60_001));
    }

    @Test
    void staysLowWhenANodeStopsAndReturns() {
        // Given
        assertFalse(rate.isHigh("data-0", 1, 0));
        // Then: an election that took two rounds, and a transfer
        assertFalse(rate.isHigh("data-0", 3, 2_000));
        assertFalse(rate.isHigh("data-0", 4, 15_000));
    }

    @Test
    void aTermIsRecentForTwoSeconds() {
        // Given
        rate.isHigh("data-0", 1, 0);
        assertFalse(rate.isRecent("data-0", 0));
        // When
        rate.isHigh("data-0", 2, 5_000);
        // Then
        assertTrue(rate.isRecent("data-0", 6_999));
        assertFalse(rate.isRecent("data-0", 7_000));
    }

    @Test
    void countsEachGroupAlone() {
        // Given
        rate.isHigh("data-0", 1, 0);
        rate.isHigh("data-1", 1, 0);
        // Then
        assertTrue(rate.isHigh("data-0", 100, 1));
        assertFalse(rate.isHigh("data-1", 2, 1));
    }
}
