package io.takhin.daemon.kafka.txn;

import java.util.Optional;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a coordinator's log says about one {@link OrphanedTransaction}, in constant memory. Not thread-safe.
 */
final class TxnHistory {
    private final OrphanedTransaction orphan;
    private @Nullable Txn newest;
    private @Nullable Txn decision;

    TxnHistory(OrphanedTransaction orphan) {
        this.orphan = orphan;
    }

    /** Adds the next state of the producer's transactional id, in the order of the log. */
    void add(Txn state) {
        // Prefer the prepared state to the completed state that follows it: it has the same outcome, and also lists the
        // partitions.
        boolean repeats = newest != null && newest.preparing() && OrphanedTransaction.isComplete(state);
        newest = state;
        if (!repeats
                && state.state() != TransactionState.ONGOING
                && orphan.mayMatch(state)
                && (decision == null || orphan.distanceMs(state) < orphan.distanceMs(decision))) {
            decision = state;
        }
    }

    /** See {@link OrphanedTransaction#settlement}. */
    Optional<OrphanedTransaction.Settlement> settlement() {
        return orphan.settlement(Optional.ofNullable(decision), Optional.ofNullable(newest));
    }
}
