package io.takhin.daemon.cluster.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.port.NodeTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PolledTasksTest {

    private final AtomicLong now = new AtomicLong();
    private final PolledTasks<Integer> tasks = new PolledTasks<>(Duration.ofMillis(1), now::get);
    private final AtomicInteger runs = new AtomicInteger();
    private final CompletableFuture<Void> read = new CompletableFuture<>();
    private final CompletableFuture<BooleanSupplier> abandoned = new CompletableFuture<>();

    private int work(BooleanSupplier isAbandoned) {
        int run = runs.incrementAndGet();
        abandoned.complete(isAbandoned);
        read.join();
        return run;
    }

    /** Requests as the node that runs a comparison does. */
    private CompletableFuture<Integer> request(PolledTasks.Work<Integer> work, Runnable afterFailure) {
        return Verification.repeated(
                NodeTime.SYSTEM,
                () -> {
                    try {
                        return CompletableFuture.completedFuture(tasks.poll("query", work));
                    } catch (IOException e) {
                        afterFailure.run();
                        return CompletableFuture.failedFuture(e);
                    }
                },
                System.nanoTime() + Duration.ofMinutes(1).toNanos());
    }

    @Test
    void deliversWorkThatOutlastsSeveralRequestsOnce() {
        // Given
        var failures = new AtomicInteger();

        // When
        var first = request(this::work, () -> {
            if (failures.incrementAndGet() == 10) {
                read.complete(null);
            }
        });

        // Then
        assertEquals(1, first.join());
        assertEquals(2, request(this::work, () -> {}).join());
    }

    @Test
    void doesNotRepeatARequestWhoseWorkHasFailed() {
        // When
        var answer = request(
                _ -> {
                    throw new IOException("offline");
                },
                () -> {});

        // Then
        assertEquals(
                "java.io.IOException: offline",
                assertThrows(CompletionException.class, answer::join).getMessage());
    }

    @Test
    void abandonsWorkThatIsNoLongerRequested() {
        // Given
        assertThrows(IOException.class, () -> tasks.poll("query", this::work));
        assertFalse(abandoned.join().getAsBoolean());

        // When
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        read.complete(null);

        // Then
        assertTrue(abandoned.join().getAsBoolean());
        assertEquals(2, request(this::work, () -> {}).join());
    }
}
