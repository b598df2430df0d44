package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * A transaction that is open in a partition, and that its coordinator may never end: a recovery has lost its marker, or
 * the coordinator's record of it. {@link #settlement} decides its outcome from the states in the coordinator's log. Has
 * no side effects.
 *
 * <p>From transaction version 2 on, the epoch identifies a transaction (KIP-890). Older clients use one epoch for many
 * transactions, so for them the matching transaction is the one that was running at the coordinator when the last batch
 * was appended. This match compares the clocks of two nodes. A transaction is committed only if the coordinator has
 * decided that, and is aborted if the log has no outcome.
 *
 * @param producer the id and epoch of its batches
 * @param lastSeenMs when its last batch was appended, in ms since the epoch, by the clock of the partition's leader
 * @param inDoubt whether it was open when the partition was recovered, so that its marker may have been lost
 */
record OrphanedTransaction(TopicPartition partition, Writer producer, long lastSeenMs, boolean inDoubt) {
    /** How much the clocks of a partition's leader and a coordinator may differ. */
    private static final long CLOCK_SKEW_MS_MAX = 1000;

    /**
     * How to end a transaction.
     *
     * @param epoch the producer epoch of the marker
     * @param known whether the coordinator's log has this outcome
     */
    record Settlement(TransactionResult result, short epoch, TransactionVersion version, boolean known) {}

    /**
     * Whether a state in the coordinator's log may describe this transaction. A completed state has no partitions; it
     * is all that remains of a transaction after compaction.
     */
    boolean mayMatch(Txn state) {
        boolean bumped =
                state.state() != TransactionState.ONGOING && state.version().supportsEpochBump();
        return state.producer().id() == producer.producerId()
                && state.producer().epoch() == (bumped ? nextEpoch() : producer.epoch())
                && (isComplete(state) || state.partitions().contains(partition));
    }

    /** Whether the coordinator has written all markers of a state's transaction. */
    static boolean isComplete(Txn state) {
        return state.state() == TransactionState.COMPLETE_COMMIT || state.state() == TransactionState.COMPLETE_ABORT;
    }

    /** How far the last batch is outside the time in which a state's transaction was running, in ms. */
    long distanceMs(Txn state) {
        long endMs = state.state() == TransactionState.ONGOING ? Long.MAX_VALUE : state.updatedMs();
        return Math.max(0, Math.max(state.startMs() - lastSeenMs, lastSeenMs - endMs));
    }

    /**
     * Returns the marker to write; empty if the coordinator is still going to write one.
     *
     * @param decision the decided state that {@link #mayMatch} this transaction and is nearest to it in time, if any
     * @param newest the newest state of the producer, if the coordinator has one
     */
    Optional<Settlement> settlement(Optional<Txn> decision, Optional<Txn> newest) {
        var running = newest.filter(state -> !isComplete(state) && mayMatch(state));
        var earlier = decision.filter(state -> !running.equals(decision) && isPlausible(state));
        // In a partition that has lost nothing, every earlier transaction has its marker.
        if (running.isPresent()
                && (!inDoubt || earlier.isEmpty() || distanceMs(running.get()) < distanceMs(earlier.get()))) {
            return Optional.empty();
        }
        // The higher epoch stops a producer that would continue the transaction without its beginning.
        return Optional.of(earlier.map(OrphanedTransaction::decided)
                .orElseGet(() -> new Settlement(TransactionResult.ABORT, nextEpoch(), TransactionVersion.TV_2, false)));
    }

    private boolean isPlausible(Txn decision) {
        boolean committed = decided(decision).result() == TransactionResult.COMMIT;
        // An abort after a timeout increments the epoch for older clients too, so the epoch identifies only a committed
        // transaction.
        return (committed && decision.version().supportsEpochBump())
                || distanceMs(decision) <= (inDoubt ? CLOCK_SKEW_MS_MAX : 0);
    }

    private static Settlement decided(Txn decision) {
        return new Settlement(EndTxnRules.decided(decision), decision.producer().epoch(), decision.version(), true);
    }

    private short nextEpoch() {
        return (short) Math.min(producer.epoch() + 1, Short.MAX_VALUE);
    }
}
