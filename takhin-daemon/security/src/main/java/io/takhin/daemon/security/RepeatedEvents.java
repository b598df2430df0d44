package io.takhin.daemon.security;

import io.takhin.daemon.security.AuditLog.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the audit events that clients can cause any number of times. An event is logged at once. Its repetitions
 * within a period are logged at the end of the period, as one event with their number. For one client and operation,
 * the first {@value #RESOURCES_MAX} resources in a period are separate events, and all further ones count as one.
 * Thread-safe.
 */
final class RepeatedEvents {

    private static final int RESOURCES_MAX = 100;

    /** Limits the events of a period from all clients, and the memory for them. */
    private static final int EVENTS_MAX = 2000;

    private static final String OTHERS = "others";

    private final Executor afterAPeriod;
    private final ObjLongConsumer<Event> log;
    /** The events of the last period, with the number of repetitions. */
    private final Map<Event, Long> repetitions = new HashMap<>();
    /** The number of distinct events in the last period, by client and operation. */
    private final Map<Event, Integer> resources = new HashMap<>();

    /**
     * Creates a limiter.
     *
     * @param afterAPeriod runs each task a period later
     * @param log writes an event with its number
     */
    RepeatedEvents(Executor afterAPeriod, ObjLongConsumer<Event> log) {
        this.afterAPeriod = afterAPeriod;
        this.log = log;
    }

    /** Logs an event, or counts it. */
    void add(Event event) {
        var counted = counted(event);
        if (counted != null) {
            log.accept(counted, 1);
            afterAPeriod.execute(() -> end(counted));
        }
    }

    /**
     * Counts an event. If it is the first of its kind in this period, returns the event to log: this one, or the one
     * that stands for all further resources.
     */
    private synchronized @Nullable Event counted(Event event) {
        var client = withResource(event, OTHERS);
        var counted = event;
        if (!repetitions.containsKey(event)) {
            boolean own = repetitions.size() < EVENTS_MAX / 2 && resources.getOrDefault(client, 0) < RESOURCES_MAX;
            boolean ofClient = repetitions.size() < EVENTS_MAX || repetitions.containsKey(client);
            counted = own
                    ? event
                    : ofClient ? client : new Event(event.name(), OTHERS, OTHERS, OTHERS, OTHERS, event.result());
        }
        if (repetitions.merge(counted, 0L, (known, _) -> known + 1) > 0) {
            return null;
        }
        resources.merge(withResource(counted, OTHERS), 1, Integer::sum);
        return counted;
    }

    private void end(Event event) {
        long times;
        synchronized (this) {
            times = Objects.requireNonNullElse(repetitions.remove(event), 0L);
            resources.computeIfPresent(withResource(event, OTHERS), (_, count) -> count == 1 ? null : count - 1);
        }
        if (times > 0) {
            log.accept(event, times);
        }
    }

    private static Event withResource(Event event, String resource) {
        return new Event(event.name(), event.principal(), event.address(), event.operation(), resource, event.result());
    }
}
