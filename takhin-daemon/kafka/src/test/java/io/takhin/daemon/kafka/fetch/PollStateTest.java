package io.takhin.daemon.kafka.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PollStateTest {

    @Test
    void aSignalWakesAWaitingPollAndRepeatsARunningRead() {
        // Given
        var state = new PollState();
        // When, then
        assertFalse(state.signal());
        assertTrue(state.rest());
        assertFalse(state.rest());
        assertTrue(state.signal());
        // When, then
        state.end();
        assertFalse(state.signal());
        assertFalse(state.rest());
    }

    @Test
    void aSignalAtTheEndOfAReadIsNotLost() throws Exception {
        try (var executor = Executors.newSingleThreadExecutor()) {
            for (int i = 0; i < 2_000; i++) {
                // Given
                var state = new PollState();
                var ready = new AtomicInteger();
                // When
                var signalled = executor.submit(() -> {
                    meet(ready);
                    return state.signal();
                });
                meet(ready);
                boolean again = state.rest();
                // Then: exactly one of the two reads
                assertEquals(!again, signalled.get(30, TimeUnit.SECONDS), "round " + i);
            }
        }
    }

    private static void meet(AtomicInteger ready) {
        ready.incrementAndGet();
        while (ready.get() < 2) {
            Thread.onSpinWait();
        }
    }
}
