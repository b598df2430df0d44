package io.takhin.daemon.core.replica;

import static io.takhin.daemon.core.Rejection.Reason.OUT_OF_ORDER_SEQUENCE;
import static io.takhin.daemon.core.Rejection.Reason.PRODUCER_FENCED;

import io.takhin.daemon.core.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one producer in a partition, which distinguishes the next batch from a retried one (KIP-98).
 *
 * <p>After a leader change, a producer sends new batches to the new leader while the old one has not answered yet.
 * Batches that the old leader accepted may then be retried after any number of newer ones, not only after the five that
 * can be in flight on one connection.
 *
 * @param epoch its highest epoch
 * @param batches its newest batches, oldest first, at most {@link #BATCHES_MAX}, without gaps in their sequence
 *     numbers; empty after a marker of a new epoch
 * @param earlier number of consecutive sequence numbers before those of {@code batches} that this epoch has written as
 *     well; at most {@link Sequences#BEFORE_MAX}
 * @param lastSeenMs time when the newest batch was proposed, in ms since the epoch, by the leader's clock
 * @param transaction the state of its transaction in this partition
 */
public record ProducerState(int epoch, List<Batch> batches, int earlier, long lastSeenMs, Transaction transaction) {

    /** Maximum number of batches that are remembered with their offsets. */
    public static final int BATCHES_MAX = 16;

    /** Copies the list. */
    public ProducerState {
        batches = List.copyOf(batches);
    }

    /** The state of a producer without an open transaction. */
    public ProducerState(int epoch, List<Batch> batches, int earlier, long lastSeenMs) {
        this(epoch, batches, earlier, lastSeenMs, Transaction.NONE);
    }

    /** The state of the newest transaction of a producer in a partition. */
    public enum Transaction {
        /** The transaction's marker is written, or the producer is not transactional. */
        NONE,
        /** The transaction has records, but no marker yet. */
        OPEN,
        /**
         * The transaction was open when the data group was recovered, so its marker may be among the entries that were
         * lost.
         */
        IN_DOUBT
    }

    /** A copy with the state of the transaction after a batch. Only a marker ends a transaction. */
    ProducerState withTransactionAfter(BatchHeader batch, @Nullable ProducerState before) {
        if (batch.transactional()) {
            return in(batch.control() ? Transaction.NONE : Transaction.OPEN);
        }
        return before == null ? this : in(before.transaction);
    }

    /** A copy with another state of its transaction. */
    ProducerState in(Transaction state) {
        return new ProducerState(epoch, batches, earlier, lastSeenMs, state);
    }

    /** A copy with another {@link #lastSeenMs}. */
    ProducerState seenAt(long timeMs) {
        return new ProducerState(epoch, batches, earlier, timeMs, transaction);
    }

    /**
     * Applies {@link DataCommand.ShrinkProducers}. The last-seen time is kept while a transaction is open, because it
     * identifies the transaction.
     */
    ProducerState shrunk(int batchesMax, long lastSeenMsMax) {
        var shorter = withNewest(batchesMax);
        return transaction == Transaction.NONE ? shorter.seenAt(Math.min(lastSeenMs, lastSeenMsMax)) : shorter;
    }

    /** A copy with only the newest batches. Retries of older batches are still recognized, but get no offset. */
    private ProducerState withNewest(int count) {
        if (batches.size() <= count) {
            return this;
        }
        var kept = batches.subList(batches.size() - count, batches.size());
        long numbers = Sequences.distance(batches.getFirst().firstSequence, kept.getFirst().firstSequence);
        return new ProducerState(
                epoch, kept, (int) Math.min(earlier + numbers, Sequences.BEFORE_MAX), lastSeenMs, transaction);
    }

    /**
     * A batch in the log.
     *
     * @param firstSequence its first record's sequence number
     * @param lastSequence its last record's sequence number
     */
    public record Batch(int firstSequence, int lastSequence, long baseOffset, long lastOffset) {}

    /** The decision about a batch. */
    public sealed interface Verdict {
        /** The batch is appended; {@code state} is the producer's next state. */
        record Next(ProducerState state) implements Verdict {}

        /** The batch is already in the log. */
        record Duplicate(Batch batch) implements Verdict {}

        /** The batch is already in the log, but its offset is no longer known. */
        record Written() implements Verdict {}

        /** The batch is refused. */
        record Refused(Rejection rejection) implements Verdict {}
    }

    /**
     * Decides about a batch that would get {@code baseOffset}. An unknown producer may start with any sequence number,
     * because it may have been forgotten (KIP-360).
     */
    public static Verdict decide(
            @Nullable ProducerState known, BatchHeader batch, AppendOrigin origin, long baseOffset, long nowMs) {
        if (batch.control()) {
            return marker(known, batch, nowMs);
        }
        if (known == null) {
            return new Verdict.Next(first(batch, baseOffset, nowMs));
        }
        if (batch.producerEpoch() < known.epoch) {
            return refused(
                    PRODUCER_FENCED, batch, "its epoch " + batch.producerEpoch() + " is older than " + known.epoch);
        }
        if (origin == AppendOrigin.COORDINATOR) {
            return new Verdict.Next(after(known, batch, baseOffset, nowMs));
        }
        if (batch.producerEpoch() > known.epoch) {
            return batch.baseSequence() == 0
                    ? new Verdict.Next(first(batch, baseOffset, nowMs))
                    : refused(OUT_OF_ORDER_SEQUENCE, batch, "a new epoch starts with sequence number 0");
        }
        for (var earlier : known.batches) {
            if (earlier.firstSequence == batch.baseSequence() && earlier.lastSequence == batch.lastSequence()) {
                return new Verdict.Duplicate(earlier);
            }
        }
        if (known.wrote(batch)) {
            return new Verdict.Written();
        }
        int expected = known.batches.isEmpty() ? 0 : Sequences.next(known.batches.getLast().lastSequence);
        return batch.baseSequence() == expected
                ? new Verdict.Next(known.plus(written(batch, baseOffset), nowMs))
                : refused(OUT_OF_ORDER_SEQUENCE, batch, "the next sequence number is " + expected);
    }

    /** The state after a batch that is already in the log, whatever the previous state. */
    static ProducerState after(@Nullable ProducerState known, BatchHeader batch, long baseOffset, long nowMs) {
        var same = known != null && known.epoch == batch.producerEpoch()
                ? known
                : new ProducerState(batch.producerEpoch(), List.of(), 0, nowMs);
        if (batch.control()) {
            return new ProducerState(same.epoch, same.batches, same.earlier, nowMs);
        }
        boolean continues =
                same.batches.isEmpty() || batch.baseSequence() == Sequences.next(same.batches.getLast().lastSequence);
        return continues ? same.plus(written(batch, baseOffset), nowMs) : first(batch, baseOffset, nowMs);
    }

    /**
     * Handles a marker, which ends a transaction. It has no sequence number; a higher epoch in it fences lower ones.
     */
    private static Verdict marker(@Nullable ProducerState known, BatchHeader batch, long nowMs) {
        if (known != null && batch.producerEpoch() < known.epoch) {
            return refused(
                    PRODUCER_FENCED, batch, "its epoch " + batch.producerEpoch() + " is older than " + known.epoch);
        }
        return new Verdict.Next(
                known != null && known.epoch == batch.producerEpoch()
                        ? new ProducerState(known.epoch, known.batches, known.earlier, nowMs)
                        : new ProducerState(batch.producerEpoch(), List.of(), 0, nowMs));
    }

    /** The state of an epoch after its first known batch. */
    private static ProducerState first(BatchHeader batch, long baseOffset, long nowMs) {
        return new ProducerState(batch.producerEpoch(), List.of(written(batch, baseOffset)), 0, nowMs);
    }

    /** Whether all sequence numbers of a batch were written before the remembered batches. */
    private boolean wrote(BatchHeader batch) {
        if (batches.isEmpty()) {
            return false;
        }
        int back = Sequences.distance(batch.baseSequence(), batches.getFirst().firstSequence);
        return back <= earlier && batch.lastOffsetDelta() < back;
    }

    private ProducerState plus(Batch batch, long nowMs) {
        var all = new ArrayList<>(batches);
        all.add(batch);
        return new ProducerState(epoch, all, earlier, nowMs).withNewest(BATCHES_MAX);
    }

    private static Batch written(BatchHeader batch, long baseOffset) {
        return new Batch(batch.baseSequence(), batch.lastSequence(), baseOffset, baseOffset + batch.lastOffsetDelta());
    }

    private static Verdict refused(Rejection.Reason reason, BatchHeader batch, String why) {
        return new Verdict.Refused(new Rejection(
                reason, "producer " + batch.producerId() + ", sequence number " + batch.baseSequence() + ": " + why));
    }
}
