package io.takhin.daemon.port.log;

/** An offset to look up (KIP-79, KIP-734). */
public sealed interface OffsetQuery {

    /** The offset of the first record. */
    record Earliest() implements OffsetQuery {}

    /** The offset after the last record that is visible with this isolation level. */
    record Latest(Isolation isolation) implements OffsetQuery {}

    /**
     * The first record with this timestamp or a later one, in ms since the epoch; none if it is not visible with this
     * isolation level.
     */
    record AtTime(long timestampMs, Isolation isolation) implements OffsetQuery {

        /** A lookup with the isolation level READ_UNCOMMITTED, which sees all records up to the high watermark. */
        public AtTime(long timestampMs) {
            this(timestampMs, Isolation.READ_UNCOMMITTED);
        }
    }

    /** The record with the largest timestamp; none if it is not visible with this isolation level. */
    record MaxTimestamp(Isolation isolation) implements OffsetQuery {}

    /**
     * The offset after the last record written by leaders up to this epoch. The result has the highest epoch that wrote
     * records and is not above this one (KIP-101). No match for an epoch before the log's first or after its newest.
     */
    record EndOfEpoch(int leaderEpoch) implements OffsetQuery {}
}
