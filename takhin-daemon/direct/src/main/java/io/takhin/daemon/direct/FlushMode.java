package io.takhin.daemon.direct;

import io.takhin.daemon.port.FaultHandler;
import java.time.Duration;

/** How the append workers flush their logs, according to the {@link FlushPolicy}. */
sealed interface FlushMode {

    /** Flushes before answering. */
    record BeforeAnswer(FlushPool pool) implements FlushMode {}

    /** Answers first and flushes periodically. */
    record Periodic(IntervalFlusher flusher) implements FlushMode {}

    static FlushMode of(FlushPolicy policy, FaultHandler faults) {
        return switch (policy) {
            case FlushPolicy.Always() -> new BeforeAnswer(new FlushPool());
            case FlushPolicy.Interval(var every) -> new Periodic(new IntervalFlusher(every, faults));
        };
    }

    /** Starts its threads. */
    default void start() {
        switch (this) {
            case BeforeAnswer before -> {
                // The pool starts its threads with the first flush.
            }
            case Periodic(var flusher) -> flusher.start();
        }
    }

    /** Flushes what is pending and stops. All workers must have stopped. False after the timeout. */
    default boolean stop(Duration timeout) throws InterruptedException {
        return switch (this) {
            case BeforeAnswer(var pool) -> pool.stop(timeout);
            case Periodic(var flusher) -> flusher.stop(timeout);
        };
    }
}
