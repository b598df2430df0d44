package io.takhin.daemon.direct;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Flushes several logs in parallel while append workers wait. A file system commits concurrent flushes together, so
 * eight take little longer than one. The queue is bounded by the partitions that the workers change between two
 * flushes.
 */
final class FlushPool {

    private static final int THREADS = 8;

    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().name("takhin-flush-", 0).factory());

    /** Flushes the logs. Returns the error of each log that failed. */
    Map<DirectPartition, IOException> flush(Collection<DirectPartition> partitions) {
        var answers = new LinkedHashMap<DirectPartition, CompletableFuture<Optional<IOException>>>();
        for (var partition : partitions) {
            // A single log is flushed in the caller's thread.
            answers.put(
                    partition,
                    partitions.size() == 1
                            ? CompletableFuture.completedFuture(flush(partition))
                            : CompletableFuture.supplyAsync(() -> flush(partition), threads));
        }
        var failed = new LinkedHashMap<DirectPartition, IOException>();
        answers.forEach((partition, answer) -> answer.join().ifPresent(e -> failed.put(partition, e)));
        return failed;
    }

    /** Stops the threads once no worker uses the pool; false after the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        threads.shutdown();
        return threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Optional<IOException> flush(DirectPartition partition) {
        try {
            partition.log().flush();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
