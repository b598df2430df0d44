package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.verify.AbortIndexes;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import io.takhin.daemon.storage.verify.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Makes the {@link LogSummary} of a log, and answers from it exactly what the open log would answer. */
public final class Summaries {

    private Summaries() {}

    /** The summary of a log that nothing changes meanwhile, without the state of its files. */
    public static LogSummary of(KafkaPartitionLog log) throws IOException {
        var unified = log.unified();
        var epochs = unified.leaderEpochCache();
        var first = unified.logSegments().getFirst();
        return new LogSummary(
                log.startOffset(),
                log.endOffset(),
                log.highWatermark(),
                log.lastStableOffset(),
                epochs.epochForOffset(log.startOffset()).orElse(-1),
                epochs.latestEpoch().orElse(-1),
                log.sizeBytes(),
                !log.verifier().gapless(),
                unified.producerStateManager().producerIdCount() > 0,
                new LogSummary.Oldest(first.size(), first.largestTimestamp()),
                new LogSummary.Active(unified.activeSegment().baseOffset(), 0, 0),
                0,
                AbortIndexes.checksum(PartitionDirectory.list(unified.dir().toPath())));
    }

    /** A summary with the present sizes and modification times of its files. */
    public static LogSummary stamped(LogSummary summary, Path directory) throws IOException {
        long base = summary.active().baseOffset();
        var active = Files.readAttributes(new SegmentFiles(directory, base).log(), BasicFileAttributes.class);
        return summary.with(
                new LogSummary.Active(
                        base, active.size(), active.lastModifiedTime().to(TimeUnit.NANOSECONDS)),
                Files.getLastModifiedTime(directory).to(TimeUnit.NANOSECONDS));
    }

    /** Whether no record was appended and no segment was created, replaced or deleted since a summary was made. */
    public static boolean isCurrent(LogSummary summary, Path directory) {
        try {
            return stamped(summary, directory).equals(summary);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Makes Kafka rebuild the indexes of a closed log if those of aborted transactions have changed since a summary was
     * made, although no record was appended.
     */
    public static void checkAborts(LogSummary summary, Path directory) throws IOException {
        var files = PartitionDirectory.list(directory);
        var segments = files.segments();
        if (!segments.isEmpty()
                && segments.getLast().baseOffset() == summary.active().baseOffset()
                && segments.getLast().logBytes() == summary.active().sizeBytes()) {
            AbortIndexes.discardUnless(summary.abortsChecksum(), files);
        }
    }

    /** The result of a read at the end; empty if the read needs the log. */
    public static Optional<ReadResult> read(LogSummary log, ReadRequest request) {
        return request.offset() == log.highWatermark()
                ? Optional.of(new ReadResult(
                        RecordSlices.EMPTY, log.startOffset(), log.highWatermark(), log.stableOffset(), List.of()))
                : Optional.empty();
    }

    /** The result of {@link OffsetLookup}; empty if the query needs the log. */
    public static Optional<OffsetAt> offsetAt(LogSummary log, OffsetQuery query) {
        return switch (query) {
            case OffsetQuery.Earliest _ -> Optional.of(new OffsetAt(log.startOffset(), -1, log.startEpoch()));
            case OffsetQuery.Latest(var isolation) -> {
                long offset = isolation == Isolation.READ_COMMITTED ? log.stableOffset() : log.highWatermark();
                yield offset == log.endOffset()
                        ? Optional.of(new OffsetAt(offset, -1, log.endEpoch()))
                        : Optional.empty();
            }
            case OffsetQuery.EndOfEpoch(var epoch)
            when epoch > log.endEpoch() || epoch < 0 -> Optional.of(OffsetAt.NONE);
            case OffsetQuery.EndOfEpoch(var epoch) ->
                epoch == log.endEpoch() ? Optional.of(new OffsetAt(log.highWatermark(), -1, epoch)) : Optional.empty();
            case OffsetQuery.AtTime _, OffsetQuery.MaxTimestamp _ ->
                log.sizeBytes() == 0 ? Optional.of(OffsetAt.NONE) : Optional.empty();
        };
    }

    /** Whether {@link ReplicaRetention} may delete the first segment at a time, in ms since the epoch. */
    public static boolean isRetentionDue(LogSummary log, LogConfig config, long nowMs) {
        boolean expired = config.retentionMs >= 0 && nowMs - log.oldest().timestampMs() > config.retentionMs;
        boolean surplus = config.retentionSize >= 0
                && log.sizeBytes() - config.retentionSize >= log.oldest().sizeBytes();
        return config.delete
                && log.sizeBytes() > 0
                && (expired || surplus || log.oldest().sizeBytes() == 0);
    }
}
