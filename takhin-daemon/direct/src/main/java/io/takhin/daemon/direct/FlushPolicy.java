package io.takhin.daemon.direct;

import java.time.Duration;

/** When appended records are flushed to disk. */
public sealed interface FlushPolicy {

    /**
     * Before the acknowledgement: acknowledged records survive kill -9 and power failure. Appends that are queued at
     * the same time share one fsync for each log.
     */
    record Always() implements FlushPolicy {}

    /**
     * Periodically: an append is acknowledged once the operating system has the data. It survives kill -9, but a power
     * failure can lose the records of about the last interval. Kafka's own default leaves flushing to the operating
     * system.
     *
     * @param every the flush interval of changed logs; Kafka's {@code log.flush.interval.ms}
     */
    record Interval(Duration every) implements FlushPolicy {

        /** Every second. */
        public static final Interval DEFAULT = new Interval(Duration.ofSeconds(1));

        /** Rejects intervals below one millisecond. */
        public Interval {
            if (every.toMillis() < 1) {
                throw new IllegalArgumentException(
                        "a flush interval of " + every + " is too short: the minimum is 1 ms");
            }
        }
    }
}
