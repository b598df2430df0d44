package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.KafkaReplicaLog;
import io.takhin.daemon.storage.log.Summaries;
import io.takhin.daemon.storage.recover.LastShutdown;
import io.takhin.daemon.storage.recover.LogRecovery;
import io.takhin.daemon.storage.verify.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All logs of a store, as {@link LazyLog}s, and the decisions about which of them are open. A log closes when it has
 * been idle for {@link #IDLE}, or earlier if too many are open; then the least recently used ones close, and whoever
 * wants to open a further one waits for that.
 *
 * <p>A log rests only once its records are flushed and its recovery point and start offset are in the store's
 * checkpoints, so it needs no recovery whatever happens next. Its summary has the sizes and modification times that its
 * files had then. At a start, a log rests if its summary agrees with both the checkpoints and the files. All other logs
 * are opened and recovered, so an outdated or missing summary costs only time. After a clean shutdown no summary of an
 * intact table is outdated, so with many logs their files are compared later: by {@link #inspectSome}, and when a log
 * opens. Thread-safe.
 */
final class RestingLogs {

    private static final Logger LOG = LoggerFactory.getLogger(RestingLogs.class);

    static final Duration IDLE = Duration.ofMinutes(2);

    /** When too many logs are open, one in this many closes. They share one sync and one checkpoint. */
    private static final int CLOSED_SHARE = 8;

    /** The number of logs that {@link #inspectSome} looks at. */
    private static final int INSPECTED = 1000;

    private final KafkaLogStore store;
    private final PartitionTable table;

    /** The number of logs that may be open, given the number of all. */
    private final IntUnaryOperator openMax;

    private final Time time;
    private final ConcurrentMap<PartitionId, LazyLog> all = new ConcurrentHashMap<>();

    /** Held while logs are chosen and closed. Must not be acquired with the monitor of a {@link LazyLog}. */
    private final ReentrantLock closing = new ReentrantLock();

    /** Used by one thread at a time. */
    private Iterator<LazyLog> uninspected = Collections.emptyIterator();

    RestingLogs(KafkaLogStore store, PartitionTable table, IntUnaryOperator openMax, Time time) {
        this.store = store;
        this.table = table;
        this.openMax = openMax;
        this.time = time;
    }

    PartitionTable table() {
        return table;
    }

    long nanos() {
        return time.nanoseconds();
    }

    Optional<LazyLog> find(PartitionId id) {
        return Optional.ofNullable(all.get(id));
    }

    Set<PartitionId> partitions() {
        return all.keySet();
    }

    /** A live view of all logs. */
    Collection<LazyLog> logs() {
        return all.values();
    }

    /** Whether a partition has files in this store. */
    boolean hasFiles(PartitionId id) {
        var log = all.get(id);
        return log != null && !log.hasNoFiles();
    }

    /** Whether the checkpoints must keep the offsets of a partition. */
    boolean needsOffsets(PartitionId id) {
        return store.unrecovered.contains(id) || hasFiles(id);
    }

    /** Adds a log that has no files, and gets them with its first record. */
    void addEmpty(PartitionId id) {
        var log = new LazyLog(this, id);
        log.beginEmpty();
        all.put(id, log);
    }

    /** Adds a log that is open. */
    void add(KafkaReplicaLog opened) {
        var log = new LazyLog(this, opened.id());
        log.opened(opened);
        all.put(opened.id(), log);
    }

    /** Announces a log of the last run, so that checkpoints keep its offsets until {@link #resume} or {@link #add}. */
    void expect(PartitionId id) {
        all.put(id, new LazyLog(this, id));
    }

    /** Lets a log of the last run rest, if that is possible. Otherwise the caller has to open or remove it. */
    boolean resume(TopicState topic, PartitionId id, LastShutdown lastRun) {
        var summary = table.get(id);
        if (summary.isPresent()) {
            boolean isLeftToInspection = lastRun.clean() && table.wasIntact() && !PartitionScans.areFew(all.size());
            return isCheckpointed(summary.get(), lastRun)
                    && (isLeftToInspection || Summaries.isCurrent(summary.get(), store.opener.directory(topic, id)))
                    && !mayNeedCompaction(id, summary.get());
        }
        boolean empty = lastRun.recoveryPoint() == 0
                && lastRun.startOffset() == 0
                && Files.notExists(store.opener.directory(topic, id));
        if (empty) {
            find(id).orElseThrow().beginEmpty();
        }
        return empty;
    }

    private static boolean isCheckpointed(LogSummary log, LastShutdown checkpoint) {
        return checkpoint.recoveryPoint() == log.endOffset() && checkpoint.startOffset() <= log.startOffset();
    }

    /** Removes the summaries and offsets that belong to no log. */
    void removeStrays() {
        store.files.removedUnless(this::hasFiles);
        if (table.size()
                > all.values().stream()
                        .filter(log -> !log.hasNoFiles() && log.ifOpen().isEmpty())
                        .count()) {
            table.retain(all::containsKey);
        }
    }

    /** Takes a log out of use. Returns Kafka's log, if that is open, for the caller to close. */
    Optional<KafkaReplicaLog> remove(PartitionId id) {
        var open = Optional.ofNullable(all.remove(id)).flatMap(LazyLog::remove);
        store.logs.remove(id);
        table.remove(id);
        store.files.removed(id);
        store.maintenance().verified(id);
        return open;
    }

    /**
     * Opens the files of a resting log, or creates them. A failure is reported as damage of the log, unless the process
     * or a full disk explains it.
     */
    KafkaReplicaLog wake(PartitionId id, Optional<LogSummary> summary) throws IOException {
        if (summary.equals(Optional.of(LogSummary.EMPTY))) {
            var created = store.openLog(topic(id), id, LastShutdown.NONE);
            store.unsynced.add(store.opener.directory(topic(id)));
            store.unsynced.add(store.options.directory());
            return created;
        }
        try {
            LogRecovery.refuseLoss(store.opener.directory(topic(id), id));
            var checkpoint = store.files.lastRun(id);
            long start = summary.map(LogSummary::startOffset).orElse(checkpoint.startOffset());
            long end = summary.map(LogSummary::endOffset).orElse(checkpoint.recoveryPoint());
            var log = store.openLog(topic(id), id, new LastShutdown(true, start, end));
            if (summary.isPresent() && (log.startOffset() != start || log.endOffset() != end)) {
                var problem = "it has offsets " + log.startOffset() + " to " + log.endOffset() + " instead of " + start
                        + " to " + end + ": files were deleted or replaced while the node was running";
                log.unified().closeQuietly();
                throw new CorruptLogException(log.unified().dir().toPath(), problem);
            }
            log.advanceHighWatermark(summary.map(LogSummary::highWatermark).orElse(log.endOffset()));
            // A damaged log does not rest, so this can only be the failure of an earlier attempt.
            store.maintenance().verified(id);
            return log;
        } catch (IOException e) {
            if (OfflineCause.of(e) == OfflineCause.DAMAGED || !(OfflineCause.isOfProcess(e) || isDiskFull())) {
                store.maintenance().damaged(id, e);
            }
            throw e;
        }
    }

    /** Opens the files of a log that was closed after a failed write, as after a crash. */
    KafkaReplicaLog recover(KafkaReplicaLog failed) throws IOException {
        var lastRun =
                new LastShutdown(false, failed.startOffset(), failed.unified().recoveryPoint());
        var log = store.openLog(topic(failed.id()), failed.id(), lastRun);
        try {
            if (log.endOffset() < failed.endOffset()) {
                throw new IOException(
                        log.unified().dir() + " ends at offset " + log.endOffset() + ", not at " + failed.endOffset());
            }
            log.advanceHighWatermark(failed.highWatermark());
        } catch (IOException e) {
            log.unified().closeQuietly();
            throw e;
        }
        store.maintenance().verified(failed.id());
        return log;
    }

    private boolean isDiskFull() {
        return FreeSpace.of(store.options.directory()).isFull();
    }

    /** Called when a log has become open, before anything changes its files. */
    void opened(KafkaReplicaLog log) {
        store.logs.put(log.id(), log);
        table.remove(log.id());
    }

    /** Closes a flushed log, and stores its summary. */
    void close(KafkaReplicaLog log, LogSummary summary) throws IOException {
        store.logs.remove(log.id());
        log.changes().markDeleted();
        log.closeFlushed();
        table.put(log.id(), Summaries.stamped(summary, log.unified().dir().toPath()));
    }

    private TopicState topic(PartitionId id) throws IOException {
        var topic = store.topics.get(id.topicId());
        if (topic == null) {
            throw new IOException("the log of partition " + id + " was deleted");
        }
        return topic;
    }

    LogConfig config(PartitionId id) {
        return store.config(id.topicId());
    }

    LogConfig requestedConfig(PartitionId id) {
        return store.requestedConfig(id.topicId());
    }

    Outcome<ReplicaLog.Validated> validate(PartitionId id, ByteBuffer batches, AppendOrigin origin) {
        return store.validate(id, batches, origin);
    }

    void syncDirectories() throws IOException {
        store.unsynced.sync();
    }

    /** Closes the logs that were used least recently, if no further one may be open. */
    void makeRoom() {
        int max = openMax.applyAsInt(all.size());
        if (store.logs.size() < max) {
            return;
        }
        closing.lock();
        try {
            if (store.logs.size() >= max) {
                record Use(LazyLog log, long nanos) {}
                var oldest = open().stream()
                        .map(log -> new Use(log, log.usedNanos()))
                        .sorted(Comparator.comparingLong(Use::nanos))
                        .limit(store.logs.size() - max + 1 + max / CLOSED_SHARE)
                        .map(Use::log)
                        .toList();
                // Otherwise the search for open transactions would open them again.
                oldest.forEach(each -> each.ifOpen().ifPresent(KafkaPartitionLog::forgetIdleProducers));
                rest(oldest, nanos());
            }
        } finally {
            closing.unlock();
        }
    }

    /**
     * Closes the logs that have been idle for {@link #IDLE}, except for those that background tasks need. On a full
     * disk they stay open, so that consumers can still read them.
     */
    void restIdle() {
        if (isDiskFull()) {
            return;
        }
        long untilNanos = nanos() - IDLE.toNanos();
        rest(
                open().stream()
                        .filter(log -> log.usedNanos() - untilNanos <= 0)
                        .filter(log -> log.ifOpen().filter(this::isWatched).isEmpty())
                        .toList(),
                untilNanos);
    }

    private boolean isWatched(KafkaReplicaLog log) {
        var unified = log.unified();
        return unified.producerStateManager().producerIdCount() > 0
                || (unified.config().compact
                        && isDirty(
                                log.id(),
                                log.startOffset(),
                                unified.activeSegment().baseOffset()));
    }

    private boolean mayNeedCompaction(PartitionId id, LogSummary log) {
        return isDirty(id, log.startOffset(), log.active().baseOffset()) && config(id).compact;
    }

    private boolean isDirty(PartitionId id, long startOffset, long activeOffset) {
        return activeOffset > Math.max(startOffset, store.compactor.cleanedUpTo(id));
    }

    /** Closes all logs that can rest. */
    void restAll() {
        rest(open(), nanos());
    }

    private List<LazyLog> open() {
        return store.logs.keySet().stream().flatMap(id -> find(id).stream()).toList();
    }

    /** A log that can't be flushed stays open: its owner meets the failure again. */
    private void rest(List<LazyLog> logs, long usedUntilNanos) {
        if (logs.isEmpty()) {
            return;
        }
        closing.lock();
        try {
            store.flush(logs.stream().map(LazyLog::id).toList());
            var damaged = store.damages().keySet();
            ParallelTasks.run(
                    store.options.openThreads(),
                    "close",
                    logs,
                    lazy -> lazy.rest(usedUntilNanos, log -> !damaged.contains(log.id()) && isStored(log)));
        } catch (IOException e) {
            LOG.atWarn()
                    .setCause(e)
                    .log("Could not close idle logs in order; they are checked when they are opened again");
        } finally {
            closing.unlock();
        }
    }

    private boolean isStored(KafkaReplicaLog log) {
        var checkpoint = store.files.lastRun(log.id());
        long firstSegment = log.unified().logSegments().getFirst().baseOffset();
        return !log.hasFailed()
                && !log.unflushed()
                && !log.epochs().unsynced()
                && checkpoint.recoveryPoint() == log.endOffset()
                && Math.max(checkpoint.startOffset(), firstSegment) == log.startOffset();
    }

    /**
     * Looks at the next {@value #INSPECTED} logs, and opens those whose files have changed, which reports any damage,
     * and those that may need compaction.
     */
    void inspectSome() {
        if (!uninspected.hasNext()) {
            uninspected = all.values().iterator();
        }
        for (int n = 0; n < INSPECTED && uninspected.hasNext(); n++) {
            var log = uninspected.next();
            var topic = store.topics.get(log.id().topicId());
            var summary = log.hasNoFiles() ? Optional.<LogSummary>empty() : log.ifResting();
            if (topic != null
                    && summary.isPresent()
                    && (!Summaries.isCurrent(summary.get(), store.opener.directory(topic, log.id()))
                            || mayNeedCompaction(log.id(), summary.get()))) {
                try {
                    var _ = log.use(open -> open);
                } catch (IOException e) {
                    LOG.atDebug().setCause(e).log("A resting log can't be opened; the damage has been reported");
                }
            }
        }
    }
}
