package io.takhin.daemon.storage;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** Runs a task for each of many logs in parallel, on threads created for this purpose. */
final class ParallelTasks {

    /** After this many failures the disk is the likely cause, and the remaining items are skipped. */
    private static final int FAILURES_MAX = 20;

    private ParallelTasks() {}

    /** A task for one item. */
    @FunctionalInterface
    interface Task<T> {
        void run(T item) throws IOException;
    }

    /**
     * Runs a task for each item. Continues after failures, so that one error reports all problems.
     *
     * @throws IOException the only failure, or one that lists all
     */
    static <T> void run(int threads, String role, List<T> items, Task<T> task) throws IOException {
        var queue = new ConcurrentLinkedQueue<>(items);
        var failures = new ConcurrentLinkedQueue<IOException>();
        int count = Math.min(threads, items.size());
        if (count <= 1) {
            for (var item : items) {
                task.run(item);
            }
            return;
        }
        var ended = new CountDownLatch(count);
        for (int n = 0; n < count; n++) {
            Thread.ofPlatform().name("takhin-log-" + role + "-" + n).start(() -> {
                try {
                    for (var item = queue.poll(); item != null && failures.size() < FAILURES_MAX; item = queue.poll()) {
                        runOne(task, item, failures);
                    }
                } finally {
                    ended.countDown();
                }
            });
        }
        await(ended);
        var all = List.copyOf(failures);
        if (all.size() == 1) {
            throw all.getFirst();
        }
        if (!all.isEmpty()) {
            var combined = new IOException(all.size() + " logs failed:\n"
                    + all.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")));
            all.forEach(combined::addSuppressed);
            throw combined;
        }
    }

    private static <T> void runOne(Task<T> task, T item, Collection<IOException> failures) {
        try {
            task.run(item);
        } catch (IOException e) {
            failures.add(e);
        } catch (RuntimeException | Error e) {
            failures.add(new IOException("a log failed for an unexpected reason: " + e, e));
        }
    }

    private static void await(CountDownLatch ended) throws IOException {
        try {
            // No timeout: reading a log may take any time. Progress is reported meanwhile.
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while opening or closing logs", e);
        }
    }
}
