package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.retry.Retry;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SerialTaskTest {

    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void aTaskIsNotStartedAgainBeforeItsPreviousRunHasEnded() {
        // Given
        var task = new SerialTask(new Retry("test", () -> 0), runs::incrementAndGet, background::add);
        task.start();

        // When
        task.start();

        // Then
        assertEquals(1, background.size());

        // When
        background.remove().run();
        task.start();
        background.remove().run();

        // Then
        assertEquals(2, runs.get());
    }

    @Test
    void eventsBeforeARunNeedNoOtherRun() {
        // Given
        var task = new SerialTask(new Retry("test", () -> 0), runs::incrementAndGet, background::add);
        task.changed();
        task.changed();

        // When
        background.remove().run();

        // Then
        assertEquals(0, background.size());
    }

    @Test
    void eventsDuringARunCauseOneMoreRun() {
        // Given
        var events = new ArrayDeque<Runnable>();
        var task = new SerialTask(
                new Retry("test", () -> 0),
                () -> {
                    runs.incrementAndGet();
                    events.forEach(Runnable::run);
                    events.clear();
                },
                background::add);
        events.add(task::changed);
        events.add(task::changed);
        task.changed();

        // When
        while (!background.isEmpty()) {
            background.remove().run();
        }

        // Then
        assertEquals(2, runs.get());
    }

    @Test
    void aTaskIsStartedAgainAfterItFailed() {
        // Given
        var task = new SerialTask(
                new Retry("test", () -> 0),
                () -> {
                    throw new IllegalStateException("attempt " + runs.incrementAndGet());
                },
                Runnable::run);

        // When
        task.start();
        task.start();

        // Then
        assertEquals(2, runs.get());
    }

    @Test
    void aTaskIsStartedAgainAfterItWasRejected() {
        // Given
        var task = new SerialTask(new Retry("test", () -> 0), runs::incrementAndGet, _ -> {
            throw new RejectedExecutionException("attempt " + runs.incrementAndGet());
        });

        // When
        task.start();
        task.start();

        // Then
        assertEquals(2, runs.get());
    }
}
