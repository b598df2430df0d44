package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.util.timer.TimerTask;
import org.junit.jupiter.api.Test;

class CoordinatorTimerTest {

    private final CountDownLatch ran = new CountDownLatch(1);

    @Test
    void aTaskWakesTheThreadThatWaitsForALaterOne() throws InterruptedException {
        try (var timer = new CoordinatorTimer("takhin-test-")) {
            // Given
            timer.add(task(TimeUnit.HOURS.toMillis(2)));
            while (thread().orElseThrow().getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }

            // When
            timer.add(task(50));

            // Then
            assertTrue(ran.await(30, TimeUnit.SECONDS));
            assertEquals(1, timer.size());
        }
        assertEquals(Optional.empty(), thread());
    }

    private static Optional<Thread> thread() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("takhin-test-timer"))
                .findAny();
    }

    private TimerTask task(long delayMs) {
        return new TimerTask(delayMs) {
            @Override
            public void run() {
                ran.countDown();
            }
        };
    }
}
