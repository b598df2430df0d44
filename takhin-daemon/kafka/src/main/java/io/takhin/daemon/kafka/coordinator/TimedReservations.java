package io.takhin.daemon.kafka.coordinator;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that is reserved for state without records, for each owner: during a request, or until a time. Thread-safe.
 */
final class TimedReservations {

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Part, Reservation> reservations = new ConcurrentHashMap<>();
    private final AtomicLong nextSweepNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, Long> owners = new ConcurrentHashMap<>();

    private record Part(String owner, String name) {}

    private record Reservation(long bytes, long endNanos) {}

    /** Reserves memory for a part of an owner's state. Replaces any earlier reservation for that part. */
    void reserve(String owner, String name, long size, Duration time) {
        var reservation = new Reservation(size, System.nanoTime() + time.toNanos());
        var before = reservations.put(new Part(owner, name), reservation);
        add(owner, before == null ? size : size - before.bytes);
    }

    /** Adds to the memory that is reserved for an owner. A negative amount releases it again. */
    void add(String owner, long more) {
        bytes.addAndGet(more);
        owners.merge(owner, more, (before, change) -> before + change == 0 ? null : before + change);
    }

    /** The reserved memory of an owner. */
    long bytes(String owner) {
        return owners.getOrDefault(owner, 0L);
    }

    /** The reserved memory. */
    long bytes() {
        long now = System.nanoTime();
        long next = nextSweepNanos.get();
        if (now - next >= 0 && nextSweepNanos.compareAndSet(next, now + SWEEP_NANOS)) {
            reservations.forEach((part, reservation) -> {
                if (now - reservation.endNanos >= 0 && reservations.remove(part, reservation)) {
                    add(part.owner, -reservation.bytes);
                }
            });
        }
        return bytes.get();
    }
}
