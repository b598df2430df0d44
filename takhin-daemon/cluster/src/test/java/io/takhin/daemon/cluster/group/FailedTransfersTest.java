package io.takhin.daemon.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailedTransfersTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private long nowNanos;
    private long blockedNanos;
    private final FailedTransfers transfers = new FailedTransfers(() -> nowNanos);

    private void timeOut() throws IOException {
        nowNanos += TIMEOUT.toNanos();
        blockedNanos += TIMEOUT.toNanos();
        throw new IOException("timed out");
    }

    @Test
    void leavesALeaderMostOfItsTimeWhileATransferKeepsTimingOut() {
        // When a task retries every 100 ms for a minute
        while (nowNanos < Duration.ofMinutes(1).toNanos()) {
            assertThrows(IOException.class, () -> transfers.attempt(1, TIMEOUT, this::timeOut));
            nowNanos += Duration.ofMillis(100).toNanos();
        }

        // Then
        assertEquals(10, Duration.ofNanos(blockedNanos).toSeconds());
    }

    @Test
    void allowsAnotherNodeAtOnce() {
        // When
        assertThrows(IOException.class, () -> transfers.attempt(1, TIMEOUT, this::timeOut));

        // Then
        assertFalse(transfers.allows(1));
        assertTrue(transfers.allows(2));
    }
}
