package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.Rejection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The state of a partition's producers. Immutable, so a snapshot can use it while appends continue.
 * {@link ProducerExpiry} decides how long they are remembered.
 */
public record Producers(ProducerTable byId) {
    /** No producers. */
    public static final Producers NONE = new Producers(ProducerTable.EMPTY);

    /** The first producer id of {@link MirroredBatches}. */
    public static final long MIRRORED_IDS = 1L << 62;

    /** The producers of a partition may take this much memory, however much the producers of other partitions take. */
    public static final int FEW_BYTES = 1 << 10;

    /** The producers of a map. */
    public static Producers of(Map<Long, ProducerState> byId) {
        return new Producers(ProducerTable.of(byId));
    }

    /** The decision about the batches of one request: all of them are appended, or none. */
    public sealed interface Plan {
        /** The batches are appended; {@code producers} is the next state. */
        record Append(Producers producers, long endOffsetExclusive) implements Plan {}

        /** The batches are already in the log. */
        record Duplicate(long baseOffset, long endOffsetExclusive) implements Plan {}

        /** The batches are refused. */
        record Refused(Rejection rejection) implements Plan {}
    }

    /** Decides about the batches of one request, which would start at {@code baseOffset}. */
    public Plan plan(List<BatchHeader> batches, AppendOrigin origin, long baseOffset, long nowMs) {
        var after = byId;
        long offset = baseOffset;
        long duplicateBase = -1;
        long duplicateEnd = -1;
        boolean offsetForgotten = false;
        for (var batch : batches) {
            if (batch.idempotent()) {
                var known = after.get(batch.producerId());
                switch (ProducerState.decide(known, batch, origin, offset, nowMs)) {
                    case ProducerState.Verdict.Next(var state) ->
                        after = after.plus(batch.producerId(), state.withTransactionAfter(batch, known));
                    case ProducerState.Verdict.Refused(var rejection) -> {
                        return new Plan.Refused(rejection);
                    }
                    case ProducerState.Verdict.Duplicate(var earlier) -> {
                        duplicateBase = duplicateBase < 0 ? earlier.baseOffset() : duplicateBase;
                        duplicateEnd = earlier.lastOffset() + 1;
                        continue;
                    }
                    case ProducerState.Verdict.Written() -> {
                        offsetForgotten = true;
                        continue;
                    }
                }
            }
            offset += batch.lastOffsetDelta() + 1;
        }
        if (duplicateBase < 0 && !offsetForgotten) {
            return new Plan.Append(new Producers(after), offset);
        }
        if (offset > baseOffset) {
            return new Plan.Refused(new Rejection(
                    Rejection.Reason.OUT_OF_ORDER_SEQUENCE,
                    "some batches of the request are already in the log and some are not; send them one by one"));
        }
        return offsetForgotten
                ? new Plan.Refused(new Rejection(
                        Rejection.Reason.DUPLICATE_SEQUENCE,
                        "the records are already in the log, but their offset is no longer known"))
                : new Plan.Duplicate(duplicateBase, duplicateEnd);
    }

    /**
     * A copy with a batch that is already in the log, whatever the previous state: older records may have been deleted.
     * Batches of a mirror are ignored, as they were when they were appended.
     */
    public Producers with(BatchHeader batch, long baseOffset, long nowMs) {
        if (!batch.idempotent() || batch.producerId() >= MIRRORED_IDS) {
            return this;
        }
        var known = byId.get(batch.producerId());
        var state = ProducerState.after(known, batch, baseOffset, nowMs);
        return new Producers(byId.plus(batch.producerId(), state.withTransactionAfter(batch, known)));
    }

    /** The producers after {@link DataCommand.ForgetProducers}. */
    Producers without(long idleBeforeMs) {
        return byId.anyIdleSince(idleBeforeMs)
                ? new Producers(byId.replaced(packed -> PackedState.isIdle(packed, idleBeforeMs) ? null : packed))
                : this;
    }

    /** A copy in which all open transactions are marked as in doubt: their markers may have been lost in a recovery. */
    public Producers inDoubt() {
        return map(state -> state.transaction() == ProducerState.Transaction.OPEN
                ? state.in(ProducerState.Transaction.IN_DOUBT)
                : state);
    }

    /** A copy with a function applied to the state of each producer. */
    Producers map(UnaryOperator<ProducerState> change) {
        return new Producers(byId.replaced(packed -> PackedState.of(change.apply(PackedState.read(packed)))));
    }
}
