package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.repair.ValidPrefix;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one partition's log:
 *
 * <pre>
 * resting → open     on demand; its files must then have the offsets that it rested with
 * open → resting     when {@link OpenLogs} decides so; only this object and a {@link LogSummary} in the table remain
 * resting → broken   it could not be opened because of damage; each use tries again
 * any → removed      its files are deleted, or the store is closed
 * </pre>
 *
 * <p>The monitor guards the transitions, and a log rests only while no operation is in progress. Thread-safe.
 */
final class LogSlot implements OpenLogs.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(LogSlot.class);

    private final StoreParts store;
    private final PartitionId id;
    private volatile TopicState topic;
    private volatile @Nullable Log open;

    /** The configs while the log is open. */
    private volatile @Nullable LogConfig config;

    /** The log's offsets while it is not open. They are set before {@link #open} is cleared. */
    private volatile OffsetRange offsets;

    /** Why the log is broken. */
    private volatile @Nullable String problem;

    private volatile long usedNanos;
    private volatile boolean removed;

    /** Whether a repair is using the files, so that the log must not be opened. */
    private boolean rebuilding;

    private int operations;

    /** An operation that needs the open log. */
    @FunctionalInterface
    interface Operation<T> {
        T on(Log log) throws IOException;
    }

    /** An operation on the files of the log, with its newest manifest unless that is damaged or missing. */
    @FunctionalInterface
    interface FileOperation<T> {
        T on(LogFiles files, Optional<Manifest> manifest) throws IOException;
    }

    /** A resting log that should have these offsets. */
    LogSlot(StoreParts store, TopicState topic, PartitionId id, OffsetRange offsets) {
        this.store = store;
        this.topic = topic;
        this.id = id;
        this.offsets = offsets;
    }

    StoreParts store() {
        return store;
    }

    PartitionId id() {
        return id;
    }

    TopicState topic() {
        return topic;
    }

    LogConfig config() {
        var known = config;
        return known == null ? store.rules().logConfig(topic.configs()) : known;
    }

    /** Applies new configs of the topic. */
    synchronized void configure(TopicState newTopic) {
        topic = newTopic;
        try {
            reconfigure();
        } catch (RuntimeException e) {
            LOG.atWarn().addKeyValue("partition", id).setCause(e).log("A log can't use the configs of its topic");
        }
    }

    /** Applies new defaults of the configs. */
    synchronized void reconfigure() {
        config = open == null ? null : store.rules().logConfig(topic.configs());
    }

    Optional<Log> ifOpen() {
        return Optional.ofNullable(open);
    }

    OffsetRange offsets() {
        var log = open;
        return log == null ? offsets : log.manifest().offsets();
    }

    long highWatermark() {
        var log = open;
        return log == null ? offsets.endOffset() : log.view().highWatermark();
    }

    boolean isRemoved() {
        return removed;
    }

    /** Whether the log is closed and has no known damage. */
    boolean rests() {
        return open == null && problem == null;
    }

    /** The first known damage. */
    Optional<String> damage() {
        var log = open;
        return log == null ? Optional.ofNullable(problem) : log.files().damage();
    }

    /** The summary of a resting log. A stored summary with unexpected offsets is outdated and ignored. */
    Optional<LogSummary> summary() {
        if (!rests()) {
            return Optional.empty();
        }
        var expected = offsets;
        return expected.endOffset() == 0
                ? Optional.of(LogSummary.EMPTY)
                : store.table().get(id).filter(summary -> summary.offsets().equals(expected));
    }

    @Override
    public long usedNanos() {
        return usedNanos;
    }

    /** Runs an operation on the log, which is opened if necessary, and stays open meanwhile. */
    <T> T use(Operation<T> operation) throws IOException {
        usedNanos = store.time().nanoseconds();
        return visit(operation);
    }

    /** Like {@link #use}, but does not count as a use, so an idle log still closes on time. */
    <T> T visit(Operation<T> operation) throws IOException {
        if (open == null) {
            store.open().makeRoom();
        }
        var log = acquire();
        try {
            return operation.on(log);
        } finally {
            synchronized (this) {
                operations--;
            }
        }
    }

    private synchronized Log acquire() throws IOException {
        var log = open;
        if (log == null) {
            if (rebuilding) {
                throw new DamagedLogException(Objects.requireNonNull(problem));
            }
            log = isUnused() ? opened(store.opener().create(store.files(topic, id), this::config)) : load(End.EXACT);
        }
        operations++;
        return log;
    }

    /** Removes the files of an earlier replica now, instead of at the first append. */
    synchronized void discardIfUnused() throws IOException {
        if (isUnused()) {
            var _ = store.files(topic, id).remove(0);
        }
    }

    private boolean isUnused() {
        return rests() && offsets.endOffset() == 0 && !removed;
    }

    /** How the end offset found on disk may differ from the expected end offset. */
    enum End {
        /** The end offsets must match. A replica drops later records, since it gets them from its Raft log again. */
        EXACT,
        /** The log may be longer. */
        AT_LEAST,
        /** Any end offset is accepted; the caller aligns the log. */
        ANY
    }

    private Log load(End end) throws IOException {
        if (removed) {
            throw new ClosedChannelException();
        }
        var tail = store.keepsTails().getAsBoolean() ? store.synced().get(id).tail() : null;
        try {
            var log = store.opener()
                    .open(store.files(topic, id), this::config, offsets.endOffset(), end == End.ANY, tail);
            if (end == End.EXACT) {
                if (tail != null && log.manifest().endOffset() > offsets.endOffset()) {
                    throw new DamagedLogException(
                            log.files().directory() + " has more records than when the node started; restart it");
                }
                log.revertTo(offsets.endOffset());
            }
            log.trimTo(Math.min(offsets.startOffset(), log.manifest().endOffset()));
            return opened(log);
        } catch (DamagedLogException e) {
            if (end == End.AT_LEAST) {
                includeUnflushed();
            }
            problem = e.getMessage();
            store.table().remove(id);
            store.damage().report(id, e);
            throw e;
        }
    }

    /**
     * Extends the offsets of a broken log over the records acknowledged after its last flush, so that a salvage keeps
     * them.
     */
    private void includeUnflushed() {
        try {
            long end = examine((files, manifest) ->
                    ValidPrefix.endAfter(files, manifest.orElse(Manifest.EMPTY), offsets.endOffset()));
            if (end > offsets.endOffset()) {
                // Clients learn this end offset, so it must not decrease at the next start.
                store.files(topic, id).rewriteSegments(offsets.endOffset());
                offsets = new OffsetRange(offsets.startOffset(), end);
                store.synced().require(id, offsets);
            }
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("partition", id)
                    .setCause(e)
                    .log("Could not look for unflushed records in a damaged log");
        }
    }

    private Log opened(Log log) {
        config = store.rules().logConfig(topic.configs());
        usedNanos = store.time().nanoseconds();
        open = log;
        problem = null;
        store.open().add(log, this);
        store.table().remove(id);
        return log;
    }

    /**
     * Compares a log that is not open with its manifest and the sizes of its files, and renews its summary. Opens the
     * log if they differ, which reports any damage, or if the log may need compaction.
     */
    void check(End end) throws IOException {
        if (!settle(end)) {
            store.open().makeRoom();
            synchronized (this) {
                if (open == null && !rebuilding) {
                    var _ = load(end);
                }
            }
        }
    }

    private synchronized boolean settle(End end) {
        if (open != null
                || removed
                || rebuilding
                || (end == End.EXACT && offsets.endOffset() == 0 && problem == null)) {
            return true;
        }
        var manifest = LogOpener.settled(store.files(topic, id))
                .filter(found -> problem == null && found.offsets().equals(offsets))
                .filter(found -> !(found.hasDirtySegments() && config().compact));
        manifest.filter(found -> !summary().equals(Optional.of(found.summary())))
                .ifPresent(this::summarize);
        return manifest.isPresent();
    }

    private void summarize(Manifest manifest) {
        try {
            if (manifest.endOffset() > 0) {
                store.table().put(id, manifest.summary());
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The partition table is full, so requests open the log");
        }
    }

    @Override
    public synchronized void rest(long usedUntilNanos) {
        var log = open;
        if (log == null
                || operations > 0
                || usedNanos - usedUntilNanos > 0
                || !log.rewriting().tryLock()) {
            return;
        }
        try {
            if (log.isCommitted()
                    && damage().isEmpty()
                    // A log that lacks records stays open if reopening it would discard files that a salvage needs.
                    && (log.manifest().endOffset() >= offsets.endOffset()
                            || LogOpener.settled(log.files()).isPresent())
                    && log.view().highWatermark() == log.manifest().endOffset()) {
                summarize(log.manifest());
                close();
            }
        } finally {
            log.rewriting().unlock();
        }
    }

    private void close() {
        var log = open;
        if (log != null) {
            log.close();
            offsets = log.manifest().offsets();
            open = null;
            config = null;
            store.open().remove(log);
        }
    }

    /** Opens the log again from its files, after it has committed what it can. */
    void reopen(OffsetRange expected, End end) throws IOException {
        store.open().makeRoom();
        var _ = store.open()
                .commit(ifOpen().filter(log -> log.files().damage().isEmpty()).stream()
                        .toList());
        synchronized (this) {
            if (isUnused()) {
                // Files that an earlier replica on this node has left are discarded, as at a first use.
                store.opener().create(store.files(topic, id), this::config).close();
            }
            close();
            rebuilding = false;
            offsets = expected;
            var _ = load(end);
        }
    }

    /** Runs an operation that only reads the files. */
    <T> T examine(FileOperation<T> operation) throws IOException {
        var files = store.files(topic, id);
        return operation.on(files, manifest(files, open));
    }

    /** Closes the log, and runs an operation that replaces its files. The log stays closed until {@link #reopen}. */
    <T> T rebuild(FileOperation<T> operation) throws IOException {
        Log last;
        synchronized (this) {
            if (removed) {
                throw new ClosedChannelException();
            }
            last = open;
            problem = damage().orElse("the log of " + topic.name() + "-" + id.partition() + " is being repaired");
            rebuilding = true;
            close();
            store.table().remove(id);
        }
        var files = store.files(topic, id);
        return operation.on(files, manifest(files, last));
    }

    private static Optional<Manifest> manifest(LogFiles files, @Nullable Log log) throws IOException {
        try {
            return log == null || log.hasFailed() ? files.manifest().read() : Optional.of(log.manifest());
        } catch (DamagedLogException e) {
            return Optional.empty();
        }
    }

    /** Takes the log out of use without a commit. Returns its files if it was open. */
    synchronized Optional<LogFiles> remove() {
        var files = ifOpen().map(Log::files);
        removed = true;
        close();
        return files;
    }
}
