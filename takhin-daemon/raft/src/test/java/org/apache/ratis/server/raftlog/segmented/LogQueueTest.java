package org.apache.ratis.server.raftlog.segmented;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogQueueTest {

    private static final int AWAIT_TIMEOUT_S = 20;
    private static final long WAIT_NANOS = 10_000_000;

    private final CountDownLatch written = new CountDownLatch(2);
    private final AtomicBoolean answered = new AtomicBoolean();
    private final LogQueue queue = new LogQueue("log", _ -> written.countDown(), this::answer, () -> {});

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void executesTasksQueuedDuringACallbackThatBlocks() throws InterruptedException {
        // When
        queue.start();
        queue.add(new Nothing());

        // Then
        assertTrue(written.await(AWAIT_TIMEOUT_S, TimeUnit.SECONDS));
    }

    /** Queues a task and then blocks on something else, which consumes an unpark as every contended lock does. */
    private void answer() {
        if (answered.compareAndSet(false, true)) {
            queue.add(new Nothing());
            LockSupport.parkNanos(this, WAIT_NANOS);
        }
    }

    private static final class Nothing extends LogQueue.Task {

        @Override
        void execute() {}

        @Override
        long endIndex() {
            return 0;
        }
    }
}
