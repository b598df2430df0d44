package io.takhin.raft;

/**
 * The position of an entry in the log of a Raft group.
 *
 * @param term the term of the leader that proposed it
 * @param index its index, -1 before the first entry
 */
public record LogPosition(long term, long index) {

    /** Before the first entry. */
    public static final LogPosition START = new LogPosition(0, -1);

    /** Whether a log that ends here is more up-to-date, as defined for elections (Raft §5.4.1). */
    public boolean isAheadOf(LogPosition other) {
        return term != other.term ? term > other.term : index > other.index;
    }

    /** The more up-to-date of two positions. */
    public LogPosition max(LogPosition other) {
        return isAheadOf(other) ? this : other;
    }

    /** The less up-to-date of two positions. */
    public LogPosition min(LogPosition other) {
        return isAheadOf(other) ? other : this;
    }

    /** Whether no log can have entries at both positions, because terms never decrease within a log. */
    public boolean excludes(LogPosition other) {
        return term != other.term && (term < other.term ? index >= other.index : index <= other.index);
    }
}
