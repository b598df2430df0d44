package io.takhin.daemon.storage.log;

import static io.takhin.daemon.core.Rejection.Reason.UNKNOWN_PARTITION;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.segment.ReleasableSegments;
import io.takhin.daemon.storage.verify.LogVerifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LocalLog;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * A partition log on Kafka's {@link UnifiedLog}.
 *
 * <p>After opening, the high watermark is the start offset; the owner of the log knows what is committed and advances
 * it. Calling threads must not be interrupted: Java closes a file when an interrupted thread accesses it.
 */
public abstract sealed class KafkaPartitionLog implements PartitionLog permits KafkaReplicaLog {

    private final PartitionId id;
    private final UnifiedLog log;
    private final LocalLog local;
    private final ReleasableSegments segments;
    private final LeaderEpochFile epochs;
    private final LogTasks tasks;
    private final SegmentWriteback writeback;
    private final LogFailure failure;

    private final SegmentChanges changes;
    private final LogVerifier verifier;
    private final LogReader reader;

    KafkaPartitionLog(PartitionId id, LogOpener.Opened opened, Checkpoints checkpoints) {
        this.id = id;
        this.log = opened.log();
        this.local = opened.local();
        this.segments = opened.segments();
        this.epochs = opened.epochs();
        this.tasks = opened.tasks();
        this.writeback = opened.writeback();
        this.failure = opened.failure();
        this.changes = new SegmentChanges(id, log, tasks, checkpoints);
        this.verifier = changes.verifier();
        this.reader = new LogReader(log, verifier);
    }

    /** What the store persists about each log. */
    public interface Checkpoints {

        /**
         * Runs a truncation while no checkpoint is written. First lowers the recovery point on disk to {@code offset}.
         */
        void truncate(PartitionId partition, long offset, Runnable truncation) throws IOException;

        /** Called when a part of the log is found to be damaged or unreadable. Must not block. */
        void damaged(PartitionId partition, IOException damage);
    }

    @Override
    public PartitionId id() {
        return id;
    }

    public UnifiedLog unified() {
        return log;
    }

    /** Replaces the topic's configs, between two appends. */
    public void configure(LogConfig config) {
        changes.withWriteLock(() -> log.updateConfig(config));
    }

    /** Synchronizes all changes of the log's segments. */
    public SegmentChanges changes() {
        return changes;
    }

    SegmentWriteback writeback() {
        return writeback;
    }

    public LogVerifier verifier() {
        return verifier;
    }

    @Override
    public void advanceHighWatermark(long offset) throws IOException {
        if (offset > log.highWatermark()) {
            var end = log.logEndOffsetMetadata();
            if (offset > end.messageOffset) {
                throw new IllegalArgumentException(
                        "high watermark " + offset + " is beyond the end offset " + end.messageOffset + " of " + id);
            }
            if (offset == end.messageOffset) {
                log.updateHighWatermark(end);
            } else {
                // Kafka reads the segment here to find the position.
                verifier.check(offset, -1, 1);
                log.updateHighWatermark(offset);
            }
        }
    }

    @Override
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        try {
            return reader.read(request);
        } catch (IOException | KafkaStorageException e) {
            if (changes.isDeleted()) {
                return deletedTopic();
            }
            throw failed("read at offset " + request.offset(), e);
        }
    }

    @Override
    public OffsetAt offsetAt(OffsetQuery query) throws IOException {
        try {
            return OffsetLookup.find(log, verifier, query);
        } catch (KafkaStorageException e) {
            throw failed("lookup of an offset", e);
        }
    }

    @Override
    public void flush() throws IOException {
        try {
            epochs.sync();
            tasks.flush(() -> log.flush(false));
        } catch (KafkaStorageException e) {
            throw failed("flush", e);
        }
    }

    /** The result of a read at the high watermark, which needs no file; empty for any other read. */
    public Optional<ReadResult> readAtEnd(ReadRequest request) {
        if (request.offset() != log.highWatermark()) {
            return Optional.empty();
        }
        long start = Math.min(log.logStartOffset(), request.offset());
        long stable = Math.min(log.lastStableOffset(), request.offset());
        return Optional.of(new ReadResult(RecordSlices.EMPTY, start, request.offset(), stable, List.of()));
    }

    /** Removes the producers that have been idle for long at a time, unless they have an open transaction. */
    public void expireProducers(long nowMs) {
        if (log.producerStateManager().producerIdCount() > 0) {
            changes.withWriteLock(() -> log.removeExpiredProducers(nowMs));
        }
    }

    /** Removes all producers without an open transaction. */
    public void forgetIdleProducers() {
        expireProducers(Long.MAX_VALUE / 4);
    }

    public LeaderEpochFile epochs() {
        return epochs;
    }

    /**
     * Closes files and unmaps indexes that were not used since the last call. Callers must hold the maintenance lock.
     */
    public void releaseIdle() throws IOException {
        if (changes.isDeleted()) {
            return;
        }
        segments.releaseIdle(log.recoveryPoint());
        changes.unlessDeleted(() -> {
            if (!unflushed()) {
                segments.releaseIdleActive();
            }
            return true;
        });
    }

    /** Whether an I/O error has made the log unusable. It has to be recovered when it is opened again. */
    public boolean hasFailed() {
        return failure.hasOccurred();
    }

    /** Whether records were appended since the last flush. */
    public boolean unflushed() {
        return log.logEndOffset() > local.recoveryPoint();
    }

    /** Returns a callback that marks all present records as flushed. Run it after a sync of the whole file system. */
    public Runnable afterFileSystemSync() {
        long truncations = tasks.truncations();
        long end = log.logEndOffset();
        var epochsSynced = epochs.afterFileSystemSync();
        return () -> {
            epochsSynced.run();
            tasks.unlessTruncated(truncations, () -> local.markFlushed(end));
        };
    }

    /** Flushes everything, including an empty segment, and closes the files. No other call may run concurrently. */
    public void close() throws IOException {
        try {
            log.flush(true);
        } catch (KafkaStorageException e) {
            throw notClosed(e);
        }
        closeFlushed();
    }

    /**
     * Closes the files of a flushed log. No other call may run concurrently, but slices of earlier reads stay readable,
     * unless closing fails. The files are closed in that case too.
     */
    public void closeFlushed() throws IOException {
        try {
            // Otherwise each segment would be synced once more.
            segments.release(endOffset(), endOffset());
            segments.stayReadable();
            log.close();
        } catch (IOException | KafkaStorageException | InternalError e) {
            // Java throws InternalError for a write to a mapped index on a full disk.
            Utils.closeQuietly(log::closeQuietly, "a log that could not be closed in order");
            throw notClosed(e);
        }
    }

    private IOException notClosed(Throwable e) {
        return new IOException("can't close " + log.dir() + "; it is checked when it is opened again", e);
    }

    @Override
    public List<ActiveProducer> producers() {
        return log.activeProducers().stream().map(ActiveProducers::of).toList();
    }

    @Override
    public long startOffset() {
        return log.logStartOffset();
    }

    @Override
    public long endOffset() {
        return log.logEndOffset();
    }

    @Override
    public long highWatermark() {
        return log.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return log.lastStableOffset();
    }

    @Override
    public long sizeBytes() {
        // size() copies the list of segments, and each reading of the metrics needs the size of all partitions.
        var active = log.activeSegment();
        return log.numberOfSegments() == 1 ? active.size() : log.size();
    }

    private <T> Outcome<T> deletedTopic() {
        return Outcome.reject(UNKNOWN_PARTITION, "the topic was deleted");
    }

    IOException failed(String action, Exception e) {
        var kind = e instanceof IOException || e instanceof KafkaStorageException ? " failed in " : " was rejected in ";
        var fullDisk = failure.ofFullDisk();
        if (e instanceof KafkaStorageException && e.getCause() == null && fullDisk.isPresent()) {
            // Kafka refuses all operations after a failure, which may be that of a background task, without its cause.
            return new IOException(
                    action + kind + log.dir() + ": " + fullDisk.get().getMessage(), fullDisk.get());
        }
        // Kafka's message names the directory again, but not the cause.
        var cause = e.getCause() == null ? e : e.getCause();
        return new IOException(action + kind + log.dir() + ": " + cause.getMessage(), e);
    }
}
