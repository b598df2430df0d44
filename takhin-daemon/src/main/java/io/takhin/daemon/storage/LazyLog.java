package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.log.KafkaReplicaLog;
import io.takhin.daemon.storage.log.Summaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/**
 * The log of a partition as the rest of the node sees it. It is either <em>open</em>, with Kafka's log behind it, or
 * <em>resting</em>, with nothing but this object on the heap and its {@link LogSummary} in the partition table. A
 * resting log answers from its summary if it can, and opens otherwise. {@link RestingLogs} decides when it closes
 * again.
 *
 * <p>The monitor guards both transitions and the count of the operations in progress; a log closes only while that
 * count is zero. Calls that only ask for offsets take no lock. They rely on the order of a transition: the new source
 * of answers is published before the old one is withdrawn. Thread-safe as {@link ReplicaLog} describes.
 */
final class LazyLog implements ReplicaLog {

    private final RestingLogs all;
    private final PartitionId id;
    private volatile @Nullable KafkaReplicaLog open;

    /**
     * The summary while the table does not have it: the log is empty, closing, damaged or removed, or the table is
     * full.
     */
    private volatile @Nullable LogSummary held;

    private volatile long usedNanos;
    private volatile boolean removed;
    private int operations;

    /** An operation that needs the open log. */
    @FunctionalInterface
    interface Operation<T> {
        T on(KafkaReplicaLog log) throws IOException;
    }

    @FunctionalInterface
    private interface Change {
        void on(KafkaReplicaLog log) throws IOException;
    }

    /** A log that rests with its summary in the table, unless {@link #beginEmpty} or {@link #opened} follows. */
    LazyLog(RestingLogs all, PartitionId id) {
        this.all = all;
        this.id = id;
    }

    void beginEmpty() {
        held = LogSummary.EMPTY;
    }

    synchronized void opened(KafkaReplicaLog log) {
        usedNanos = all.nanos();
        open = log;
        held = null;
        all.opened(log);
    }

    /** Kafka's log, if it is open now. */
    Optional<KafkaReplicaLog> ifOpen() {
        return Optional.ofNullable(open);
    }

    /** The summary, if the log rests now. */
    Optional<LogSummary> ifResting() {
        var known = held;
        return open != null
                ? Optional.empty()
                : known != null ? Optional.of(known) : all.table().get(id);
    }

    /** Whether the partition has never had a record, and so has no files. */
    boolean hasNoFiles() {
        return LogSummary.EMPTY.equals(held);
    }

    /** When the log was last needed, on the store's monotonic clock. */
    long usedNanos() {
        return usedNanos;
    }

    /** Runs an operation on Kafka's log, which is opened if necessary, and stays open meanwhile. */
    <T> T use(Operation<T> operation) throws IOException {
        if (open == null) {
            all.makeRoom();
        }
        var log = acquire();
        try {
            return operation.on(log);
        } finally {
            release();
        }
    }

    private synchronized KafkaReplicaLog acquire() throws IOException {
        var log = open;
        if (log == null) {
            if (removed) {
                throw new IOException("the log of partition " + id + " was deleted");
            }
            log = wake();
            opened(log);
        }
        operations++;
        usedNanos = all.nanos();
        return log;
    }

    /** After a failure the summary leaves the table, so that the next start recovers the log like any other. */
    private KafkaReplicaLog wake() throws IOException {
        var summary = ifResting();
        try {
            return all.wake(id, summary);
        } catch (IOException e) {
            held = summary.orElse(null);
            all.table().remove(id);
            throw e;
        }
    }

    private synchronized void release() {
        operations--;
    }

    /** Applies the topic's present configs, if the log is open. Otherwise it gets them when it opens. */
    synchronized void configure() {
        ifOpen().ifPresent(log -> log.configure(all.config(id)));
    }

    /**
     * Closes the log, unless it is in use or has been used after a time.
     *
     * @param isStored whether everything about the log is on disk, so that it can be opened again without recovery
     */
    synchronized void rest(long usedUntilNanos, Predicate<KafkaReplicaLog> isStored) throws IOException {
        var log = open;
        if (log == null
                || removed
                || operations > 0
                || usedNanos - usedUntilNanos > 0
                || !log.changes().maintenance().tryLock()) {
            return;
        }
        try {
            if (isStored.test(log)) {
                var summary = Summaries.of(log);
                held = summary;
                open = null;
                all.close(log, summary);
                held = null;
            }
        } finally {
            log.changes().maintenance().unlock();
        }
    }

    /**
     * Takes the log out of use; it never opens again. Returns Kafka's log, if that is open, for the caller to close.
     */
    Optional<KafkaReplicaLog> remove() {
        synchronized (this) {
            removed = true;
            held = ifResting().orElse(LogSummary.EMPTY);
        }
        ifOpen().ifPresent(log -> log.changes().markDeleted());
        return ifOpen();
    }

    /**
     * Replaces the open log by one that is recovered from its files. The closed one stays in its place if that fails,
     * so that the checkpoints keep its offsets. Must not be called concurrently with {@link #remove}.
     */
    void recover() throws IOException {
        if (open != null) {
            change(_ -> false, failed -> {
                failed.changes().markDeleted();
                failed.unified().closeQuietly();
                var recovered = all.recover(failed);
                opened(recovered);
                // The configs may have changed while the log was being opened.
                configure();
            });
        }
    }

    /** Called when the store has been closed. */
    synchronized void stop() {
        removed = true;
    }

    /** Answers from whichever is there, without keeping the log open. */
    private <T> T peek(Function<KafkaReplicaLog, T> ofLog, Function<LogSummary, T> ofSummary) {
        var log = open;
        if (log != null) {
            try {
                return ofLog.apply(log);
            } catch (KafkaStorageException e) {
                if (log.equals(open)) {
                    throw e;
                }
            }
        }
        var summary = ifResting();
        if (summary.isPresent()) {
            return ofSummary.apply(summary.get());
        }
        if (removed && open == null) {
            return ofSummary.apply(LogSummary.EMPTY);
        }
        // The log has just been opened, or the table has lost the summary.
        try {
            return use(ofLog::apply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a change, unless the summary shows that it would change nothing. */
    private void change(Predicate<LogSummary> needless, Change change) throws IOException {
        if (ifResting().filter(needless).isEmpty()) {
            var _ = use(log -> {
                change.on(log);
                return log;
            });
        }
    }

    @Override
    public PartitionId id() {
        return id;
    }

    @Override
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        if (removed && open == null) {
            return Outcome.reject(Rejection.Reason.UNKNOWN_PARTITION, "the topic was deleted");
        }
        // Consumers that wait at the end don't keep the log open.
        var atEnd = removed
                ? Optional.<ReadResult>empty()
                : peek(log -> log.readAtEnd(request), summary -> Summaries.read(summary, request));
        if (atEnd.isPresent()) {
            return Outcome.done(atEnd.get());
        }
        if (hasNoFiles()) {
            return Outcome.reject(
                    Rejection.Reason.OFFSET_OUT_OF_RANGE, "offset " + request.offset() + " is not in 0 to 0");
        }
        try {
            return use(log -> log.read(request));
        } catch (IOException e) {
            if (open != null) {
                throw e;
            }
            // The log could not be opened. Clients try again, and damage has been reported.
            return Outcome.reject(Rejection.Reason.STORAGE_FAILED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public OffsetAt offsetAt(OffsetQuery query) throws IOException {
        var known = ifResting().flatMap(summary -> Summaries.offsetAt(summary, query));
        if (known.isPresent()) {
            return known.get();
        }
        long before = usedNanos;
        boolean wasOpen = open != null;
        var found = use(log -> log.offsetAt(query));
        if (wasOpen && (query instanceof OffsetQuery.Earliest || query instanceof OffsetQuery.Latest)) {
            // Tools that monitor offsets don't keep the log open.
            usedNanos = before;
        }
        return found;
    }

    @Override
    public List<ActiveProducer> producers() {
        var known = peek(
                log -> Optional.of(log.producers()),
                summary -> summary.hasProducers()
                        ? Optional.<List<ActiveProducer>>empty()
                        : Optional.of(List.<ActiveProducer>of()));
        try {
            return known.isPresent() ? known.get() : use(KafkaReplicaLog::producers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long retentionPoint(long nowMs) {
        var resting = ifResting();
        if (resting.isPresent() && !Summaries.isRetentionDue(resting.get(), all.requestedConfig(id), nowMs)) {
            return resting.get().startOffset();
        }
        long before = usedNanos;
        try {
            return use(log -> log.retentionPoint(nowMs));
        } catch (IOException e) {
            // The damage has been reported.
            return startOffset();
        } finally {
            if (resting.isEmpty()) {
                usedNanos = before;
            }
        }
    }

    @Override
    public void flush() throws IOException {
        all.syncDirectories();
        change(_ -> true, KafkaReplicaLog::flush);
    }

    @Override
    public void advanceHighWatermark(long offset) throws IOException {
        change(summary -> offset <= summary.highWatermark(), log -> log.advanceHighWatermark(offset));
    }

    @Override
    public Outcome<Validated> validate(ByteBuffer batches, AppendOrigin origin) {
        var log = open;
        return log != null ? log.validate(batches, origin) : all.validate(id, batches, origin);
    }

    @Override
    public void appendCommitted(ByteBuffer stamped) throws IOException {
        change(_ -> false, log -> log.appendCommitted(stamped));
    }

    @Override
    public void appendHidden(ByteBuffer stamped) throws IOException {
        change(_ -> false, log -> log.appendHidden(stamped));
    }

    @Override
    public void trimTo(long startOffset) throws IOException {
        // Otherwise the log has a trimmed active segment to delete.
        change(
                summary -> startOffset <= summary.startOffset()
                        && (summary.startOffset() < summary.endOffset()
                                || summary.active().baseOffset() == summary.endOffset()),
                log -> log.trimTo(startOffset));
    }

    @Override
    public void revertTo(long endOffset) throws IOException {
        change(
                summary -> endOffset >= summary.endOffset() && summary.highWatermark() == summary.endOffset(),
                log -> log.revertTo(endOffset));
    }

    @Override
    public void skipTo(long offset) throws IOException {
        change(summary -> offset <= summary.endOffset(), log -> log.skipTo(offset));
    }

    @Override
    public void resetTo(long offset) throws IOException {
        change(_ -> false, log -> log.resetTo(offset));
    }

    @Override
    public boolean restsAt(long startOffset, long endOffset) {
        return ifResting()
                .filter(log -> log.startOffset() == startOffset
                        && startOffset < endOffset
                        && log.highWatermark() == endOffset
                        && log.endOffset() == endOffset)
                .isPresent();
    }

    @Override
    public boolean mayHaveGaps() {
        return peek(KafkaReplicaLog::mayHaveGaps, summary -> summary.hasGaps() || all.config(id).compact);
    }

    @Override
    public boolean isCompacted() {
        return all.config(id).compact;
    }

    @Override
    public long deleteRetentionMs() {
        return all.requestedConfig(id).deleteRetentionMs;
    }

    @Override
    public long startOffset() {
        return peek(KafkaReplicaLog::startOffset, LogSummary::startOffset);
    }

    @Override
    public long endOffset() {
        return peek(KafkaReplicaLog::endOffset, LogSummary::endOffset);
    }

    @Override
    public long highWatermark() {
        return peek(KafkaReplicaLog::highWatermark, LogSummary::highWatermark);
    }

    @Override
    public long lastStableOffset() {
        return peek(KafkaReplicaLog::lastStableOffset, LogSummary::stableOffset);
    }

    @Override
    public long sizeBytes() {
        return peek(KafkaReplicaLog::sizeBytes, LogSummary::sizeBytes);
    }
}
