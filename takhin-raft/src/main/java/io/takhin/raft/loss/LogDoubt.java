package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;

/**
 * The knowledge that a replica may have acknowledged entries beyond the end of its log. Positions compare as in an
 * election (Raft §5.4.1).
 *
 * @param atLeast its log certainly reached this position
 * @param atMost no committed entry that it has acknowledged is beyond this position; the index is
 *     {@link Long#MAX_VALUE} if only the term is known
 * @param cause names the file, for users
 */
public record LogDoubt(LogPosition atLeast, LogPosition atMost, String cause) {

    /** The doubt after a further loss. */
    public LogDoubt and(LogDoubt later) {
        return new LogDoubt(atLeast.max(later.atLeast), atMost.max(later.atMost), later.cause);
    }

    /** The doubt once it is known that a log which ends at this position has all committed entries. */
    public LogDoubt boundedBy(LogPosition complete) {
        return new LogDoubt(atLeast.min(complete), atMost.min(complete), cause);
    }
}
