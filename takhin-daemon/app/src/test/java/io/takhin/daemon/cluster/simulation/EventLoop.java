package io.takhin.daemon.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time, and the order of everything that happens in a simulation. The thread that calls {@link #runUntil} runs
 * all events, and is the only carrier of the virtual threads of all processes, so nothing runs concurrently and the
 * seed decides the order.
 */
final class EventLoop {

    private record Event(long atNanos, long number, SimulatedProcess process, Runnable action)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos != other.atNanos ? Long.compare(atNanos, other.atNanos) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();

    /** Those of the present event. Only the carrier prints, see {@link NodeLogs}. */
    private final List<String> notes = new ArrayList<>();

    private final Random random;
    private final boolean verbose;
    private long nowNanos = 1;
    private long scheduled;
    private long fingerprint;
    private String running = "";
    private @Nullable AssertionError failure;

    /** With {@code verbose}, {@link #note} prints. */
    EventLoop(long seed, boolean verbose) {
        // The first values of generators with neighbouring seeds are alike.
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.verbose = verbose;
    }

    Random random() {
        return random;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A random time from {@code minMs} to {@code maxMs}. */
    Duration between(long minMs, long maxMs) {
        return Duration.ofNanos(random.nextLong(minMs * 1_000_000, maxMs * 1_000_000 + 1));
    }

    long nanoTime() {
        return nowNanos;
    }

    long nowMs() {
        return nowNanos / 1_000_000;
    }

    /** A hash of the times and the order of all events so far. */
    long fingerprint() {
        return fingerprint;
    }

    void schedule(SimulatedProcess process, Duration delay, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, delay.toNanos()), scheduled++, process, action));
    }

    /** Runs events until a condition holds; throws the first failure. */
    void runUntil(BooleanSupplier ended) {
        try (var _ = new NodeLogs(this, verbose)) {
            while (failure == null && !ended.getAsBoolean()) {
                var event = events.remove();
                nowNanos = event.atNanos;
                fingerprint = 31 * fingerprint + nowNanos + event.number;
                running = event.process.name();
                try {
                    event.process.run(event.action);
                } catch (RuntimeException | AssertionError e) {
                    fail(e.toString(), e);
                }
                notes.forEach(System.out::println);
                notes.clear();
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Ends the simulation after the present event. An exception would not do: futures and tasks catch them. */
    void fail(String message, @Nullable Throwable cause) {
        if (failure == null) {
            failure = new AssertionError("after " + nowMs() / 1000 + " s: " + message, cause);
        }
    }

    void check(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            fail(otherwise.get(), null);
        }
    }

    /** Adds a line to the story of a single seed. */
    void note(String text) {
        if (verbose) {
            notes.add("%8.3f %-8s %s".formatted(nowNanos / 1e9, running, text));
        }
    }
}
