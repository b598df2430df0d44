package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.Rejection;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** The state of a partition's producers. Immutable, so a snapshot can use it while appends continue. */
public record Producers(PMap<Long, ProducerState> byId) {

    /** No producers. */
    public static final Producers NONE = new Producers(HashTreePMap.empty());

    /** The producers of a snapshot. */
    public static Producers of(Map<Long, ProducerState> byId) {
        return new Producers(HashTreePMap.from(byId));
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
                switch (ProducerState.decide(after.get(batch.producerId()), batch, origin, offset, nowMs)) {
                    case ProducerState.Verdict.Next(var state) -> after = after.plus(batch.producerId(), state);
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
     */
    public Producers with(BatchHeader batch, long baseOffset, long nowMs) {
        return batch.idempotent()
                ? new Producers(byId.plus(
                        batch.producerId(),
                        ProducerState.after(byId.get(batch.producerId()), batch, baseOffset, nowMs)))
                : this;
    }

    /** A copy without producers that have been idle since before a time, in ms since the epoch. */
    public Producers without(long silentSinceBeforeMs) {
        var kept = byId;
        for (var entry : byId.entrySet()) {
            if (entry.getValue().lastSeenMs() < silentSinceBeforeMs) {
                kept = kept.minus(entry.getKey());
            }
        }
        return kept.size() == byId.size() ? this : new Producers(kept);
    }

    /** Whether {@link #without} would remove any. */
    public boolean anySilentSince(long silentSinceBeforeMs) {
        return byId.values().stream().anyMatch(state -> state.lastSeenMs() < silentSinceBeforeMs);
    }
}
