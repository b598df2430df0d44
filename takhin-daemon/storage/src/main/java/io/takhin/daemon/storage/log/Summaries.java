package io.takhin.daemon.storage.log;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Answers from a {@link LogSummary} exactly what the open log would answer. */
public final class Summaries {

    private Summaries() {}

    /** The result of a read at the end or outside of the log; empty if the read needs the log. */
    public static Optional<Outcome<ReadResult>> read(OffsetRange log, long stableOffset, ReadRequest request) {
        if (request.offset() < log.startOffset() || request.offset() > log.endOffset()) {
            return Optional.of(Outcome.reject(
                    Rejection.Reason.OFFSET_OUT_OF_RANGE,
                    "offset " + request.offset() + " is not in " + log.startOffset() + " to " + log.endOffset()));
        }
        return request.offset() < (request.isolation() == Isolation.READ_COMMITTED ? stableOffset : log.endOffset())
                ? Optional.empty()
                : Optional.of(Outcome.done(new ReadResult(
                        EmptySlice.INSTANCE, log.startOffset(), log.endOffset(), stableOffset, List.of())));
    }

    /** The result of a lookup; empty if it needs the log. */
    public static Optional<OffsetAt> offsetAt(LogSummary log, OffsetQuery query) {
        var end = new OffsetAt(log.offsets().endOffset(), -1, log.endEpoch());
        return switch (query) {
            case OffsetQuery.Earliest _ ->
                Optional.of(new OffsetAt(log.offsets().startOffset(), -1, log.startEpoch()));
            case OffsetQuery.Latest(var isolation) ->
                isolation == Isolation.READ_UNCOMMITTED || log.stableOffset() == end.offset()
                        ? Optional.of(end)
                        : Optional.empty();
            case OffsetQuery.EndOfEpoch(var epoch)
            when epoch > log.endEpoch() || epoch < 0 -> Optional.of(OffsetAt.NONE);
            case OffsetQuery.EndOfEpoch(var epoch) -> epoch == log.endEpoch() ? Optional.of(end) : Optional.empty();
            case OffsetQuery.AtTime _, OffsetQuery.MaxTimestamp _ ->
                log.sizeBytes() == 0 ? Optional.of(OffsetAt.NONE) : Optional.empty();
        };
    }

    /** Whether retention deletes the first segment of a log with {@code logBytes} at a time, in ms since the epoch. */
    public static boolean isDeletable(LogSummary.Oldest segment, long logBytes, LogConfig config, long nowMs) {
        boolean expired = config.retentionMs >= 0 && nowMs - segment.timestampMs() > config.retentionMs;
        boolean surplus = config.retentionSize >= 0 && logBytes - segment.sizeBytes() >= config.retentionSize;
        return config.delete && logBytes > 0 && (expired || surplus);
    }
}
