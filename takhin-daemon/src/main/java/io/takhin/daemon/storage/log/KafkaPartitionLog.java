package io.takhin.daemon.storage.log;

import static io.takhin.daemon.core.Rejection.Reason.OUT_OF_ORDER_SEQUENCE;
import static io.takhin.daemon.core.Rejection.Reason.POLICY_VIOLATION;
import static io.takhin.daemon.core.Rejection.Reason.UNKNOWN_PARTITION;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.segment.ReleasableSegments;
import io.takhin.daemon.storage.verify.LogVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.LocalLog;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * A partition log on Kafka's {@link UnifiedLog}.
 *
 * <p>After opening, the high watermark is the start offset; the owner of the log knows what is committed and advances
 * it. Calling threads must not be interrupted: Java closes a file when an interrupted thread accesses it.
 */
public sealed class KafkaPartitionLog implements PartitionLog permits KafkaReplicaLog {

    private final PartitionId id;
    private final UnifiedLog log;
    private final LocalLog local;
    private final ReleasableSegments segments;
    private final LeaderEpochFile epochs;
    private final LogTasks tasks;
    private final SegmentWriteback writeback;
    private final LogAppender appender;
    private final Checkpoints checkpoints;
    private final SegmentChanges changes;
    private final LogVerifier verifier;
    private final LogReader reader;
    private final RetriedBatches retriedBatches;

    public KafkaPartitionLog(PartitionId id, LogOpener.Opened opened, LogAppender appender, Checkpoints checkpoints) {
        this.id = id;
        this.log = opened.log();
        this.local = opened.local();
        this.segments = opened.segments();
        this.epochs = opened.epochs();
        this.tasks = opened.tasks();
        this.writeback = opened.writeback();
        this.appender = appender;
        this.checkpoints = checkpoints;
        this.changes = new SegmentChanges(id, log, tasks, checkpoints);
        this.verifier = changes.verifier();
        this.reader = new LogReader(log, verifier);
        this.retriedBatches = new RetriedBatches(log, verifier);
    }

    /** What the store persists about each log. */
    public interface Checkpoints {
        /** Called after the start offset has advanced. Returns once the new one is durable. */
        void startOffsetMoved() throws IOException;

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
    public Outcome<Appended> append(ByteBuffer batches, AppendOrigin origin, int leaderEpoch) throws IOException {
        var outcome = appendNew(batches, origin, leaderEpoch);
        if (outcome instanceof Outcome.Rejected<Appended>(var refusal) && refusal.reason() == OUT_OF_ORDER_SEQUENCE) {
            // Not under the lock: the verifier takes it to rebuild an index.
            return findRetried(batches).map(Outcome::done).orElse(outcome);
        }
        return outcome;
    }

    private Optional<Appended> findRetried(ByteBuffer batches) throws IOException {
        try {
            return retriedBatches.find(batches);
        } catch (KafkaStorageException e) {
            throw failed("lookup of a retried batch", e);
        }
    }

    private Outcome<Appended> appendNew(ByteBuffer batches, AppendOrigin origin, int leaderEpoch) throws IOException {
        try {
            return changes.unlessDeleted(() -> appender.append(log, tasks, batches, origin, leaderEpoch))
                    .orElseGet(this::deletedTopic);
        } catch (KafkaStorageException e) {
            throw failed("append at offset " + log.logEndOffset(), e);
        }
    }

    @Override
    public void advanceHighWatermark(long offset) throws IOException {
        if (offset > log.highWatermark()) {
            var end = log.logEndOffsetMetadata();
            if (offset > end.messageOffset) {
                throw new IllegalArgumentException(
                        "high watermark " + offset + " is beyond the end offset " + end.messageOffset + " of " + id);
            }
            if (offset < end.messageOffset) {
                // Kafka reads the segment here to find the position.
                verifier.check(offset, -1, 1);
            }
            log.updateHighWatermark(offset);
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
    public Outcome<Long> trim(long beforeOffset) throws IOException {
        if (beforeOffset < 0 || beforeOffset > log.highWatermark()) {
            return reader.outOfRange(beforeOffset);
        }
        if (!log.config().delete) {
            return Outcome.reject(POLICY_VIOLATION, "records can be trimmed only if cleanup.policy includes delete");
        }
        try {
            log.maybeIncrementLogStartOffset(beforeOffset, LogStartOffsetIncrementReason.ClientRecordDeletion);
        } catch (KafkaStorageException e) {
            throw failed("trim to offset " + beforeOffset, e);
        }
        checkpoints.startOffsetMoved();
        return Outcome.done(log.logStartOffset());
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

    /** Closes the files of a flushed log. No other call may run concurrently. */
    public void closeFlushed() throws IOException {
        try {
            log.close();
        } catch (KafkaStorageException e) {
            throw notClosed(e);
        }
    }

    private IOException notClosed(KafkaStorageException e) {
        return new IOException("can't close " + log.dir() + "; the next start recovers it", e);
    }

    @Override
    public List<ActiveProducer> producers() {
        return log.activeProducers().stream().map(ActiveProducers::of).toList();
    }

    /**
     * Reads the state of the producers from the log. There must be no concurrent appends.
     *
     * @param nowMs the time of their last batch, in ms since the epoch
     */
    public Producers recordedProducers(long nowMs) throws IOException {
        try {
            return RecordedProducers.read(log, verifier, nowMs);
        } catch (KafkaStorageException e) {
            throw failed("lookup of producers", e);
        }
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
        // Kafka's message names the directory again, but not the cause.
        var cause = e.getCause() == null ? e : e.getCause();
        return new IOException(action + kind + log.dir() + ": " + cause.getMessage(), e);
    }
}
