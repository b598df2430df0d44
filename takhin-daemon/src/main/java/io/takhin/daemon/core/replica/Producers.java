package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.Rejection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition's producers. Immutable, so a snapshot can use it while appends continue.
 *
 * @param evicted what is known of those that were evicted before they expired, null if none were
 */
public record Producers(ProducerTable byId, @Nullable EvictedProducers evicted) {
    /** No producers. */
    public static final Producers NONE = new Producers(ProducerTable.EMPTY, null);

    /** The producers of a map. */
    public static Producers of(Map<Long, ProducerState> byId) {
        return new Producers(ProducerTable.of(byId), null);
    }

    /** The decision about the batches of one request: all of them are appended, or none. */
    public sealed interface Plan {
        /** They are appended; {@code producers} is the next state. */
        record Append(Producers producers, long endOffsetExclusive) implements Plan {}

        /** They are already in the log. */
        record Duplicate(long baseOffset, long endOffsetExclusive) implements Plan {}

        /** They are refused. */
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
                if (mayRepeatEvicted(known, batch)) {
                    return new Plan.Refused(new Rejection(
                            Rejection.Reason.UNKNOWN_PRODUCER,
                            "producer " + batch.producerId()
                                    + " may have been evicted while it was idle, so a duplicate can't be"
                                    + " recognized; continue with a new epoch"));
                }
                switch (ProducerState.decide(known, batch, origin, offset, nowMs)) {
                    case ProducerState.Verdict.Next(var state) ->
                        after = after.plus(batch.producerId(), state.noting(batch, known));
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
            return new Plan.Append(new Producers(after, evicted), offset);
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

    /** A producer that has continued after its eviction may still retry a batch from before. */
    private boolean mayRepeatEvicted(@Nullable ProducerState known, BatchHeader batch) {
        return evicted != null && evicted.mayHaveWritten(batch) && (known == null || known.startsAfter(batch));
    }

    /**
     * A copy with a batch that is already in the log, whatever the previous state: older records may have been deleted.
     */
    public Producers with(BatchHeader batch, long baseOffset, long nowMs) {
        if (!batch.idempotent()) {
            return this;
        }
        var known = byId.get(batch.producerId());
        var state = ProducerState.after(known, batch, baseOffset, nowMs);
        return new Producers(byId.plus(batch.producerId(), state.noting(batch, known)), evicted);
    }

    /** A copy without producers that have been idle since before a time, in ms since the epoch. */
    public Producers without(long silentSinceBeforeMs) {
        if (!anySilentSince(silentSinceBeforeMs)) {
            return this;
        }
        return new Producers(
                byId.replaced((_, packed) -> PackedState.lastSeenMs(packed) < silentSinceBeforeMs ? null : packed),
                evictedExpire(silentSinceBeforeMs) ? null : evicted);
    }

    /** Whether {@link #without} would remove any. */
    public boolean anySilentSince(long silentSinceBeforeMs) {
        return evictedExpire(silentSinceBeforeMs) || byId.anyIdleSince(silentSinceBeforeMs);
    }

    private boolean evictedExpire(long silentSinceBeforeMs) {
        return evicted != null && evicted.lastSeenMs() < silentSinceBeforeMs;
    }

    /** A copy in which all open transactions are in doubt. */
    public Producers inDoubt() {
        return new Producers(
                byId.replaced((_, packed) -> {
                    var state = PackedState.read(packed);
                    return state.transaction() == ProducerState.Transaction.OPEN
                            ? PackedState.of(state.in(ProducerState.Transaction.IN_DOUBT))
                            : packed;
                }),
                evicted);
    }

    /** A copy that takes less memory, see {@link DataCommand.EvictProducers}. */
    Producers after(DataCommand.EvictProducers command) {
        if (!byId.anyIdleSince(command.shortenBeforeMs())) {
            return this;
        }
        var gone = new @Nullable EvictedProducers[] {evicted};
        var kept = byId.replaced((id, packed) -> {
            if (PackedState.lastSeenMs(packed) >= command.shortenBeforeMs()) {
                return packed;
            }
            var state = PackedState.read(packed);
            if (state.lastSeenMs() >= command.evictBeforeMs()
                    || !EvictedProducers.allows(state)
                    || (command.keepOwnTimestamps() && state.hasOwnTimestamps())) {
                return state.batches().size() > 1 ? PackedState.of(state.shortened()) : packed;
            }
            if (state.transaction() == null) {
                gone[0] = EvictedProducers.plus(gone[0], id, state);
            }
            return null;
        });
        return new Producers(kept, gone[0]);
    }
}
