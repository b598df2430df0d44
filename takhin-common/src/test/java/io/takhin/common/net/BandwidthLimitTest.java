package io.takhin.common.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BandwidthLimitTest {

    @Test
    void uploadsWaitForThoseBeforeThemButNotLongerAfterAPause() {
        // Given
        var limit = new BandwidthLimit(1000, new CountDownLatch(1));
        long now = System.nanoTime();

        // Then
        assertEquals(0, limit.reserve(500, now));
        assertEquals(500_000_000, limit.reserve(2000, now));
        assertEquals(2_400_000_000L, limit.reserve(1, now + 100_000_000));
        assertEquals(0, limit.reserve(1, now + 60_000_000_000L));
    }

    @Test
    void aNewLimitCancelsWhatWasReserved() {
        // Given
        var rate = new AtomicLong(1);
        var limit = new BandwidthLimit(rate::get, new CountDownLatch(1));
        long now = System.nanoTime();
        limit.reserve(1_000_000, now);

        // When
        rate.set(1000);

        // Then
        assertEquals(0, limit.reserve(500, now));
        assertEquals(500_000_000, limit.reserve(1, now));
    }

    @Test
    @Timeout(60)
    void aNewLimitEndsAWait() throws InterruptedException {
        // Given a limit that is raised when a wait of several days has begun
        var reads = new AtomicInteger();
        var limit = new BandwidthLimit(() -> reads.incrementAndGet() <= 3 ? 1 : 1000, new CountDownLatch(1));
        limit.reserve(1_000_000, System.nanoTime());

        // When
        limit.await(1);

        // Then
        assertEquals(4, reads.get());
    }
}
