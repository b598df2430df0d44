package io.takhin.daemon.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Starts periodic tasks from one timer, and less often while the cluster is at rest (without changes or problems). When
 * the cluster is no longer at rest, each task that is overdue by its usual interval starts with the next tick. One
 * thread calls {@link #tick}; any thread may add tasks.
 */
final class PacedTasks {

    /** The interval between calls of {@link #tick}. The intervals of all tasks are multiples of it. */
    static final Duration TICK = Duration.ofMillis(250);

    private final BooleanSupplier atRest;
    private final List<Task> tasks = new CopyOnWriteArrayList<>();

    private record Task(long ticks, long ticksAtRest, Runnable start, AtomicLong waitedTicks) {}

    PacedTasks(BooleanSupplier atRest) {
        this.atRest = atRest;
    }

    /** Adds a task; {@code start} must not block. */
    void add(Duration interval, Duration intervalAtRest, Runnable start) {
        tasks.add(new Task(interval.dividedBy(TICK), intervalAtRest.dividedBy(TICK), start, new AtomicLong()));
    }

    /** Starts the tasks that are due. */
    void tick() {
        boolean resting = atRest.getAsBoolean();
        for (var task : tasks) {
            if (task.waitedTicks.incrementAndGet() >= (resting ? task.ticksAtRest : task.ticks)) {
                task.waitedTicks.set(0);
                task.start.run();
            }
        }
    }
}
