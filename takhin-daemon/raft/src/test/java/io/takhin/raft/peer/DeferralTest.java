package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeferralTest {

    private static final long MS = 1_000_000;
    private static final int LARGE = 128 << 10;

    private long nowNanos;

    @Test
    void onlyTheSlowerOfTwoFollowersIsDeferred() {
        // Given
        var fast = follower(1);
        var slow = follower(2);
        nowNanos += MS;

        // Then
        assertEquals(15 * MS, slow.remainingNanos(new Deferral.Others(1, List.of(fast))));
        assertEquals(0, fast.remainingNanos(new Deferral.Others(1, List.of(slow))));
    }

    @Test
    void noneIsDeferredUnlessFasterOnesAreAMajority() {
        var slow = follower(5);
        assertEquals(0, slow.remainingNanos(new Deferral.Others(1, List.of())));
        assertEquals(0, slow.remainingNanos(new Deferral.Others(1, List.of(follower(5)))));
        assertEquals(0, slow.remainingNanos(new Deferral.Others(1, List.of(new Deferral(() -> 0)))));
        assertEquals(0, slow.remainingNanos(new Deferral.Others(2, List.of(follower(1), follower(6)))));
        assertEquals(32 * MS, slow.remainingNanos(new Deferral.Others(2, List.of(follower(1), follower(2)))));
    }

    @Test
    void aFollowerDoesNotRelyOnOneThatIsDeferred() {
        // Given
        var first = follower(2);
        var second = follower(1);
        assertTrue(first.remainingNanos(new Deferral.Others(1, List.of(second))) > 0);

        // When: the second becomes the slower one
        second.answered(1, LARGE, 20 * MS);

        // Then
        assertEquals(0, second.remainingNanos(new Deferral.Others(1, List.of(first))));
    }

    @Test
    void theWaitIsLimitedOnASlowCluster() {
        // Given
        var slow = follower(500);
        var others = new Deferral.Others(1, List.of(follower(400)));

        // Then
        assertEquals(100 * MS, slow.remainingNanos(others));
        nowNanos += 101 * MS;
        assertEquals(0, slow.remainingNanos(others));
    }

    @Test
    void requestsWithSeveralEntriesDoNotCountAsItsSpeed() {
        // Given
        var fast = follower(1);

        // When
        fast.answered(6, 6 * LARGE, 50 * MS);

        // Then
        assertEquals(0, fast.remainingNanos(new Deferral.Others(1, List.of(follower(2)))));
    }

    @Test
    void aFullRequestOrALargeLagEndsTheDeferral() {
        var follower = follower(1);
        assertTrue(follower.isPossible(107, 100, 100));
        assertFalse(follower.isPossible(108, 100, 100));
        assertTrue(follower.isPossible(111, 110, 100));
        assertFalse(follower.isPossible(112, 110, 100));
    }

    @Test
    void someEntriesGoToAllFollowersSoThatTheirSpeedIsKnown() {
        assertTrue(follower(1).isPossible(255, 254, 254));
        assertFalse(follower(1).isPossible(256, 255, 255));
    }

    @Test
    void nothingIsDeferredAfterASmallEntryOrAHeartbeat() {
        var follower = follower(1);
        follower.sending(1, 1000);
        assertFalse(follower.isPossible(101, 100, 100));
        follower.sending(0, LARGE);
        assertFalse(follower.isPossible(101, 100, 100));
    }

    /** A follower that has just been sent a large entry, and has answered it after this time. */
    private Deferral follower(long roundTripMs) {
        var follower = new Deferral(() -> nowNanos);
        follower.sending(1, LARGE);
        follower.answered(1, LARGE, roundTripMs * MS);
        return follower;
    }
}
