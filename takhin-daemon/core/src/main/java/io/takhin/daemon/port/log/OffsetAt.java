package io.takhin.daemon.port.log;

/**
 * The result of an offset lookup.
 *
 * @param offset the offset, -1 if no record matches
 * @param timestampMs the record's timestamp, -1 if the lookup was not by time
 * @param leaderEpoch the epoch of the leader that wrote it, -1 if unknown
 */
public record OffsetAt(long offset, long timestampMs, int leaderEpoch) {

    /** No match. */
    public static final OffsetAt NONE = new OffsetAt(-1, -1, -1);
}
