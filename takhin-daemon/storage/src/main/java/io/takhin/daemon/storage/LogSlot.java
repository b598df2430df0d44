package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LogClaims.Basis;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.repair.ValidPrefix;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one partition's log:
 *
 * <pre>
 * resting → open     on demand; its files must then have the owner and the offsets that it rested with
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

    /** The log's owner while it is not open, set like {@link #offsets}. */
    private volatile LogOwner owner;

    /** Why the log is broken. */
    private volatile @Nullable DamagedLogException problem;

    private volatile long usedNanos;
    private volatile boolean removed;

    /** Whether a repair or a recovery is using the files, so that only {@link #reopen} may open the log. */
    private volatile boolean rebuilding;

    private Content content;

    /** What is known about the log's directory. */
    private enum Content {
        /** It may have the files of an earlier replica, which no snapshot names. */
        UNKNOWN,
        /** It does not exist. */
        NONE,
        /** It has this log. */
        STORED
    }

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

    /** A resting log that should have this owner and these offsets. */
    LogSlot(StoreParts store, TopicState topic, PartitionId id, LogOwner owner, OffsetRange offsets) {
        this.store = store;
        this.topic = topic;
        this.id = id;
        this.owner = owner;
        this.offsets = offsets;
        this.content = offsets.endOffset() > 0 ? Content.STORED : Content.UNKNOWN;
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

    LogOwner owner() {
        var log = open;
        return log == null ? owner : log.manifest().owner();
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
        return open == null && problem == null && !rebuilding;
    }

    /** The first known damage. */
    Optional<String> damage() {
        var log = open;
        return log == null
                ? Optional.ofNullable(problem).map(Throwable::getMessage)
                : log.files().damage();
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
        if (open == null && rebuilding) {
            throw problem == null ? new ClosedChannelException() : problem;
        }
        if (open == null && (content == Content.STORED || problem != null || removed)) {
            resume(false);
        }
        var log = open;
        if (log == null) {
            log = opened(store.fates()
                    .create(
                            store.files(topic, id),
                            this::config,
                            owner,
                            store.keepsTails().getAsBoolean()));
        }
        operations++;
        return log;
    }

    /**
     * See {@link ReplicaStore#settle(TopicState, PartitionId, Claim)}. Opens the log only if its files have to change.
     */
    LogFate settle(Claim claim) throws IOException {
        var known = settleResting(claim);
        if (known != null) {
            return known;
        }
        store.open().makeRoom();
        synchronized (this) {
            if (content == Content.UNKNOWN && rests()) {
                return load(claim);
            }
        }
        return use(log -> store.fates().settle(log, claim));
    }

    private synchronized @Nullable LogFate settleResting(Claim claim) {
        if (content == Content.UNKNOWN && !Files.exists(store.files(topic, id).directory())) {
            content = Content.NONE;
        }
        if (!rests() || content == Content.UNKNOWN) {
            return null;
        }
        var fate = store.fates().decide(id, owner, offsets.endOffset(), claim);
        // The snapshots of an earlier generation need a manifest that explains why their records are not here.
        boolean needsManifest =
                fate.finding() == LogFate.Finding.SUPERSEDED && claim.offsets().endOffset() > 0;
        if (content == Content.NONE && !fate.isDamage() && !needsManifest) {
            owner = fate.owner();
            return fate;
        }
        boolean isUnchanged = fate.action() == LogFate.Action.RETAIN
                || (fate.action() == LogFate.Action.SERVE && claim.offsets().startOffset() <= offsets.startOffset());
        return content == Content.STORED && isUnchanged && fate.owner().equals(owner) ? fate : null;
    }

    /**
     * Opens a log that should be as it was closed, or at the start as the node's snapshots or synced offsets describe
     * it.
     */
    private void resume(boolean isStart) throws IOException {
        var expected = offsets;
        if (store.keepsTails().getAsBoolean()) {
            loadWithTail(isStart);
        } else if (load(new Claim(owner, expected, Basis.SYNCED)).action() == LogFate.Action.COPY && !isStart) {
            // Only a start can find a copy that was interrupted.
            var found = ifOpen().map(Log::manifest).orElse(Manifest.EMPTY);
            close();
            offsets = expected;
            rebuilding = true;
            throw broken(FateExecutor.shortened(store.files(topic, id), found, expected.endOffset()));
        }
    }

    private LogFate load(Claim claim) throws IOException {
        requirePresent();
        try {
            var settled = store.fates().open(store.files(topic, id), this::config, claim, content == Content.UNKNOWN);
            rebuilding = false;
            problem = null;
            owner = settled.fate().owner();
            var log = settled.log();
            if (log == null) {
                content = Content.NONE;
                offsets = OffsetRange.EMPTY;
            } else {
                opened(log);
            }
            return settled.fate();
        } catch (DamagedLogException e) {
            if (content != Content.STORED) {
                owner = claim.owner();
            }
            throw broken(e);
        }
    }

    /** Opens the log of a standalone node, which has no other copy of the batches after its manifest. */
    private void loadWithTail(boolean isStart) throws IOException {
        requirePresent();
        var files = store.files(topic, id);
        try {
            var stored = files.manifest().read();
            var named = stored.orElse(Manifest.EMPTY.with(owner));
            if (named.owner().cluster() != owner.cluster()) {
                throw new FateExecutor.ForeignLogException(files, named.owner(), owner);
            }
            var found = store.synced()
                    .get(id)
                    .tail()
                    .follow(files, named, store.time().milliseconds());
            if (found.endOffset() < offsets.endOffset()) {
                throw FateExecutor.shortened(files, found, offsets.endOffset());
            }
            if (found.endOffset() > offsets.endOffset() && !isStart) {
                throw new DamagedLogException(
                        files.directory() + " has more records than when the node started; restart it");
            }
            var log = store.fates().opener().open(files, this::config, stored, found, offsets.endOffset(), true);
            log.trimTo(Math.min(offsets.startOffset(), found.endOffset()));
            opened(log);
        } catch (DamagedLogException e) {
            problem = e;
            if (isStart) {
                includeUnflushed();
            }
            throw broken(e);
        }
    }

    private void requirePresent() throws IOException {
        if (removed) {
            throw new ClosedChannelException();
        }
    }

    private DamagedLogException broken(DamagedLogException damage) {
        problem = damage;
        content = Content.STORED;
        store.table().remove(id);
        store.damage().report(id, damage);
        return damage;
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
        content = Content.STORED;
        store.open().add(log, this);
        store.table().remove(id);
        return log;
    }

    /**
     * Compares a log that is not open with its manifest and the sizes of its files, and renews its summary. Opens the
     * log if they differ, which reports any damage, or if the log may need compaction.
     */
    void check(boolean isStart) throws IOException {
        if (!mayRest(isStart)) {
            store.open().makeRoom();
            synchronized (this) {
                if (open == null && !rebuilding) {
                    resume(isStart);
                }
            }
        }
    }

    private synchronized boolean mayRest(boolean isStart) {
        boolean mayHaveTail = isStart && store.keepsTails().getAsBoolean();
        if (open != null || removed || rebuilding || (!mayHaveTail && offsets.endOffset() == 0 && problem == null)) {
            return true;
        }
        var manifest = LogOpener.exact(store.files(topic, id))
                .filter(found -> problem == null && found.offsets().equals(offsets))
                .filter(found -> found.endOffset() == 0 || found.owner().equals(owner))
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
                            || LogOpener.exact(log.files()).isPresent())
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
            owner = owner.equals(log.manifest().owner())
                    ? owner
                    : log.manifest().owner();
            open = null;
            config = null;
            store.open().remove(log);
        }
    }

    /** Settles the log as it is on disk, after it has committed what it can. After a failure it stays closed. */
    LogFate reopen(Claim claim) throws IOException {
        // A log without files is not opened, so nothing else would notice an unusable config.
        var _ = store.rules().logConfig(topic.configs());
        store.open().makeRoom();
        var _ = store.open()
                .commit(ifOpen().filter(log -> log.files().damage().isEmpty()).stream()
                        .toList());
        synchronized (this) {
            close();
            rebuilding = true;
            if (content == Content.STORED) {
                offsets = claim.offsets();
            }
            return load(claim);
        }
    }

    /** Runs an operation that only reads the files. The files of another history count as absent. */
    <T> T examine(FileOperation<T> operation) throws IOException {
        var files = store.files(topic, id);
        return problem instanceof FateExecutor.ForeignLogException
                ? operation.on(store.files(id, files.directory().resolve("none")), Optional.empty())
                : operation.on(files, manifest(files, open));
    }

    /** Closes the log, and runs an operation that replaces its files. The log stays closed until {@link #reopen}. */
    <T> T rebuild(FileOperation<T> operation) throws IOException {
        var files = store.files(topic, id);
        Log last;
        synchronized (this) {
            requirePresent();
            if (problem instanceof FateExecutor.ForeignLogException) {
                store.fates().removeDamaged(files, true);
            }
            last = open;
            problem = new DamagedLogException(
                    damage().orElse("the log of " + topic.name() + "-" + id.partition() + " is being repaired"));
            rebuilding = true;
            content = Content.STORED;
            close();
            store.table().remove(id);
        }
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
