package io.takhin.daemon.storage;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs a task for each of many logs in parallel, on threads created for this purpose. */
final class ParallelTasks {

    private ParallelTasks() {}

    /** Runs a task for each item, and waits for all. The task must handle the failures of its log. */
    static <T> void run(int threads, List<T> items, Consumer<T> task) {
        if (Math.min(threads, items.size()) <= 1) {
            items.forEach(task);
            return;
        }
        var next = new AtomicInteger();
        Runnable worker = () -> {
            for (int n = next.getAndIncrement(); n < items.size(); n = next.getAndIncrement()) {
                task.accept(items.get(n));
            }
        };
        var factory = Thread.ofPlatform().name("takhin-log-open-", 0).factory();
        // No timeout: reading a log may take any time. Progress is reported meanwhile.
        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(
                                worker, step -> factory.newThread(step).start()))
                        .limit(threads)
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
