package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ThreadDumpTest {

    @Test
    void doesNotCrashTheJvmWhileVirtualThreadsAreMountedAndUnmounted() {
        // Given
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        for (int n = 0; n < 20; n++) {
            threads.execute(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.parkNanos(200_000);
                }
            });
        }

        // When, Then
        try {
            for (int n = 0; n < 300; n++) {
                assertTrue(ThreadDump.take().contains("ThreadDumpTest.doesNotCrash"));
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
