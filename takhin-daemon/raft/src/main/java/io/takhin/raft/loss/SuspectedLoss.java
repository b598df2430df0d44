package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;

/**
 * Describes a suspect log: the replica may have acknowledged entries beyond the end of its log. Positions compare as in
 * an election (Raft §5.4.1).
 *
 * @param atLeast its log certainly reached this position
 * @param atMost no committed entry that it has acknowledged is beyond this position; the index is
 *     {@link Long#MAX_VALUE} if only the term is known
 * @param cause names the file, for users
 */
public record SuspectedLoss(LogPosition atLeast, LogPosition atMost, String cause) {

    /** Combines these bounds with the bounds of a further loss. */
    public SuspectedLoss and(SuspectedLoss later) {
        return new SuspectedLoss(atLeast.max(later.atLeast), atMost.max(later.atMost), later.cause);
    }

    /** Narrows the bounds, once it is known that a log that ends at {@code complete} has all committed entries. */
    public SuspectedLoss boundedBy(LogPosition complete) {
        return new SuspectedLoss(atLeast.min(complete), atMost.min(complete), cause);
    }
}
