package io.takhin.daemon.storage.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.file.OperatingSystem;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.MissedDeletionsException;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.IndexRebuild;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.SegmentName;
import io.takhin.daemon.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.LockUtils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open log of a partition. Its whole state is one immutable {@link LogView}, which a change replaces after it has
 * written its bytes. So readers take no lock, and a failed write changes nothing.
 *
 * <p>One thread at a time may append, trim or truncate. Locks are taken in this order: {@link #rewriting}, the commit
 * lock, and the monitor, which guards the replacement of the view.
 */
public final class Log {

    private static final Logger LOG = LoggerFactory.getLogger(Log.class);

    /**
     * How long {@code holdExpirations} suspends expiration. Longer than the time between two requests of a replica that
     * copies the log.
     */
    private static final Duration COPY_PAUSE_MAX = Duration.ofMinutes(1);

    private final LogFiles files;
    private final Supplier<LogConfig> config;
    private final Time time;
    private final SegmentWriteback writeback;
    private final LogCommits commits;

    /** Held by a compaction, which ends early when another thread waits for it. */
    private final ReentrantLock rewriting = new ReentrantLock();

    /** Counts the changes that remove or replace files, and so can fail a read without any damage. */
    private final AtomicLong removals = new AtomicLong();

    private volatile LogView view;
    private volatile boolean closed;

    /** The end offset of the last batch that could not be recovered as part of a {@link Tail}. */
    private volatile long tailStartMin;

    /** No tombstone or marker expires before this time, on the monotonic clock. */
    private volatile long heldUntilNanos;

    /** An operation that reads files. */
    @FunctionalInterface
    public interface Read<T> {
        /** May be called again, with a newer view or after an index was rebuilt. */
        T from(LogView view) throws IOException;
    }

    Log(
            LogFiles files,
            @Nullable Manifest stored,
            Manifest found,
            Supplier<LogConfig> config,
            Time time,
            Executor background) {
        this.files = files;
        this.config = config;
        this.time = time;
        this.heldUntilNanos = time.nanoseconds();
        this.writeback = new SegmentWriteback(OperatingSystem.current()::startWriteback, background, time::nanoseconds);
        this.commits = new LogCommits(files, config, stored, found.endOffset() == 0 ? found : Manifest.EMPTY);
        this.view = LogView.of(files, found);
    }

    public PartitionId id() {
        return files.manifest().id();
    }

    public LogFiles files() {
        return files;
    }

    /** The current configs of the log's topic. */
    public LogConfig config() {
        return config.get();
    }

    public LogView view() {
        return view;
    }

    public Manifest manifest() {
        return view.manifest();
    }

    /** Changes whenever batches are removed from the files, or files are replaced. */
    long removals() {
        return removals.get();
    }

    LogCommits commits() {
        return commits;
    }

    /**
     * Runs an operation on the newest view, and rebuilds any damaged index that makes the operation fail.
     *
     * @throws SegmentException if it meets damaged records, which are reported too
     */
    public <T> T read(Read<T> operation) throws IOException {
        var rebuilt = new HashSet<Long>();
        while (true) {
            long removalsBefore = removals.get();
            try {
                requireOpen();
                return operation.from(view);
            } catch (SegmentException e) {
                commits.lock.lock();
                try {
                    // A compaction replaces only segments that it has finished reading.
                    if (removals.get() == removalsBefore || rewriting.isHeldByCurrentThread()) {
                        handle(e, rebuilt.add(e.baseOffset()));
                    }
                } finally {
                    commits.lock.unlock();
                }
            }
        }
    }

    private void handle(SegmentException problem, boolean isFirst) throws IOException {
        var segment = manifest().segment(problem.baseOffset());
        if (segment.isEmpty()) {
            return;
        }
        try {
            if (!problem.isOfIndex() || !isFirst) {
                throw problem;
            }
            if (segment.get().baseOffset()
                    < manifest().active().map(Segment::baseOffset).orElse(0L)) {
                rebuildIndexes(problem);
            } else {
                synchronized (this) {
                    rebuildIndexes(problem);
                }
            }
        } catch (SegmentException e) {
            synchronized (this) {
                if (manifest().names(segment.get().name())) {
                    var _ = files.damaged(e);
                }
            }
            throw e;
        }
    }

    private void rebuildIndexes(SegmentException problem) throws IOException {
        var segment = manifest().segment(problem.baseOffset());
        if (segment.isPresent()) {
            IndexRebuild.run(files.file(segment.get().name()), segment.get());
            removals.incrementAndGet();
            LOG.atWarn().addKeyValue("problem", problem.getMessage()).log("An index was rebuilt; no records are lost");
        }
    }

    /**
     * Appends complete batches with ascending offsets from the end offset on. Does not sync. After a failure, the log
     * has some of the first batches.
     *
     * @param visible whether the high watermark advances to the new end offset
     */
    public void append(ByteBuffer batches, boolean visible) throws IOException {
        append(batches, Expirations.NONE, visible);
    }

    private synchronized void append(ByteBuffer batches, Expirations source, boolean visible) throws IOException {
        requireOpen();
        commits.requireUsable();
        var before = manifest();
        if (before.owner().state() == LogOwner.State.RELEASED) {
            throw new IOException("can't append to " + files.directory() + ": its data group has released it");
        }
        var expirations = before.expirations()
                .followedBy(source, before.endOffset(), !before.segments().isEmpty())
                .orElseThrow(MissedDeletionsException::new);
        if (!expirations.equals(before.expirations())) {
            view = view.with(before.with(expirations));
        }
        var settings = config();
        long nowMs = time.milliseconds();
        for (int at = batches.position(); at < batches.limit(); ) {
            var next = withRoom(BatchBytes.at(batches, at), settings, nowMs);
            var active = next.segments().getLast();
            int from = at;
            do {
                var batch = BatchBytes.at(batches, at);
                if (batch.getLong(0) < next.endOffset() || BatchFormat.endOffsetAt(batch, 0) <= batch.getLong(0)) {
                    throw new IOException("can't append offset " + batch.getLong(0) + " to " + files.directory()
                            + ", which ends at " + next.endOffset());
                }
                tailStartMin = Tail.continues(next, batch) ? tailStartMin : BatchFormat.endOffsetAt(batch, 0);
                next = next.plus(batch, nowMs);
                at += batch.limit();
            } while (at < batches.limit()
                    && !next.segments().getLast().hasFullIndex()
                    && !mustRoll(next.segments().getLast(), BatchBytes.at(batches, at), settings, nowMs));
            write(active, batches.slice(from, at - from));
            view = visible ? LogView.of(files, next) : view.with(next);
        }
    }

    /** See {@link ReplicaLog#appendCopied}. */
    public void appendCopied(CopiedBatches batches) throws IOException {
        var _ = holdExpirations();
        append(batches.bytes(), batches.expirations(), true);
    }

    /** See {@link ReplicaLog#holdExpirations}. */
    public Expirations holdExpirations() {
        heldUntilNanos = time.nanoseconds() + COPY_PAUSE_MAX.toNanos();
        return manifest().expirations();
    }

    /**
     * Whether the log is the source or the target of a copy between replicas. An expiration would force the copy to
     * start over.
     */
    public boolean isBeingCopied() {
        return time.nanoseconds() - heldUntilNanos < 0;
    }

    private void write(Segment active, ByteBuffer batches) throws IOException {
        var file = files.file(active.name());
        try {
            file.append(batches, active.sizeBytes());
        } catch (SegmentException e) {
            var _ = files.damaged(e);
            throw e;
        } catch (IOException e) {
            if (Files.isRegularFile(file.path()) && Files.size(file.path()) > active.sizeBytes()) {
                // A power loss must not bring these bytes back in place of later ones. The sync covers earlier appends
                // too, so its failure counts as that of a commit.
                commits.run(() -> file.truncate(active.sizeBytes(), true));
            }
            throw e;
        }
        writeback.appended(file.path(), active.sizeBytes(), active.sizeBytes() + batches.limit());
    }

    /** The manifest with an active segment that has room for a batch; rolls a new segment if necessary. */
    private Manifest withRoom(ByteBuffer batch, LogConfig settings, long nowMs) throws IOException {
        var active = manifest().active();
        boolean fits = active.isPresent() && !mustRoll(active.get(), batch, settings, nowMs);
        if (fits && !active.get().hasFullIndex()) {
            return manifest();
        }
        files.createDirectory();
        if (fits) {
            return manifest().withActive(active.get().withRoom(files.directory()));
        }
        active.ifPresent(segment -> files.file(segment.name()).stopAppending());
        return manifest().rolled(files.directory(), nowMs);
    }

    private boolean mustRoll(Segment active, ByteBuffer batch, LogConfig settings, long nowMs) {
        return files.isDamaged(active)
                || RollPolicy.isDue(id(), active, manifest().segments().size(), batch, settings, nowMs);
    }

    /** See {@link PartitionLog#advanceHighWatermark}. */
    public void advanceHighWatermark(long offset) throws IOException {
        long end = manifest().endOffset();
        if (offset > end) {
            throw new IllegalArgumentException(
                    "high watermark " + offset + " is beyond the end offset " + end + " of " + id());
        }
        if (offset > view.highWatermark()) {
            var visible =
                    offset == end ? manifest() : read(now -> now.cut(offset).manifest());
            synchronized (this) {
                view = new LogView(
                        files,
                        manifest(),
                        offset,
                        Math.max(
                                manifest().startOffset(), visible.transactions().stableOffset(offset)));
            }
        }
    }

    /** See {@link ReplicaLog#skipTo}. */
    public synchronized void skipTo(long offset) throws IOException {
        if (offset > manifest().endOffset()) {
            append(
                    BatchBytes.endOfGap(offset, manifest().epochs().latest()),
                    manifest().expirations(),
                    true);
        }
    }

    /** Advances the start offset. The next commit removes the files of the segments before it. */
    public synchronized void trimTo(long offset) throws IOException {
        var before = manifest();
        if (offset > view.highWatermark()) {
            throw new IOException("can't trim " + files.directory() + " to offset " + offset + ": it ends at "
                    + view.highWatermark());
        }
        if (offset > before.startOffset()) {
            view = view.with(before.startingAt(offset));
            commits.removed(before.segments().subList(0, before.indexOf(offset)));
        }
    }

    /** Names another owner, and makes the next commit store a manifest even if the log has no records. */
    public synchronized void own(LogOwner owner) {
        if (!owner.equals(manifest().owner()) || !commits.hasManifest()) {
            view = view.with(manifest().with(owner));
        }
    }

    /** See {@link ReplicaLog#revertTo}. The removal is durable on return, and the same commit stores the owner. */
    public void revertTo(long offset, LogOwner owner) throws IOException {
        if (offset < manifest().startOffset() || offset == 0) {
            resetTo(offset, owner);
        } else if (offset < manifest().endOffset()) {
            exclusively(() -> {
                long start = manifest().startOffset();
                var cut = read(now -> now.cut(offset));
                var rest =
                        cut.endsInGap() ? withEndOfGap(cut.manifest(), offset).startingAt(start) : cut.manifest();
                shrinkTo(rest.with(owner));
            });
        }
        advanceHighWatermark(manifest().endOffset());
    }

    /**
     * Extends a truncated log to an offset whose preceding records were compacted, with an empty batch that ends the
     * gap. That batch gets a new segment, because the stored manifest still refers to the bytes after the cut.
     */
    private Manifest withEndOfGap(Manifest cut, long offset) throws IOException {
        var name = manifest()
                .segment(cut.endOffset())
                .map(old -> old.name().next())
                .orElse(new SegmentName(cut.endOffset(), 1));
        try (var out =
                new SegmentWriter(files.directory(), Segment.empty(name, cut.transactions(), time.milliseconds()))) {
            out.append(BatchBytes.endOfGap(offset, manifest().epochs().at(offset - 1)));
            return new Manifest(
                    cut.owner(),
                    cut.startOffset(),
                    cut.segments().plus(out.finish()),
                    manifest().epochs().before(offset),
                    cut.cleanedOffset(),
                    true,
                    cut.expirations());
        }
    }

    /** See {@link ReplicaLog#resetTo}. The removal is durable on return, and the same commit stores the owner. */
    public void resetTo(long offset, LogOwner owner) throws IOException {
        exclusively(() -> {
            if (manifest().endOffset() == 0) {
                view = LogView.of(files, Manifest.emptyAt(offset, owner));
                tailStartMin = offset;
            } else {
                shrinkTo(Manifest.emptyAt(offset, owner));
            }
        });
    }

    /** Stores a manifest with fewer records, and only then removes their bytes. */
    private void shrinkTo(Manifest next) throws IOException {
        var before = manifest();
        for (var old : before.segments()) {
            files.truncating(
                    old.name(),
                    next.names(old.name())
                            ? next.segment(old.baseOffset()).orElseThrow().sizeBytes()
                            : 0);
        }
        var commit = commits.store(next);
        tailStartMin = 0;
        view = LogView.of(files, next);
        removals.incrementAndGet();
        commits.removed(before.segments().stream()
                .filter(old -> !next.names(old.name()))
                .toList());
        commits.run(() -> {
            commits.end(commit, Long.MAX_VALUE);
            for (var segment : next.segments()) {
                if (before.segment(segment.baseOffset())
                        .filter(old -> old.sizeBytes() > segment.sizeBytes())
                        .isPresent()) {
                    truncate(segment);
                }
            }
            // The names of the removed segments may be used again.
            commit.syncName();
        });
    }

    private void truncate(Segment segment) throws IOException {
        var file = files.file(segment.name());
        try {
            var _ = file.requireSize(segment.sizeBytes());
            file.truncate(segment.sizeBytes(), true);
        } catch (SegmentException e) {
            var _ = files.damaged(e);
        }
    }

    private void exclusively(LockUtils.ThrowingRunnable<IOException> change) throws IOException {
        LockUtils.inLock(
                rewriting,
                () -> LockUtils.inLock(commits.lock, () -> {
                    synchronized (this) {
                        requireOpen();
                        change.run();
                    }
                }));
    }

    /** Held while segments are rewritten, which keeps the log from being truncated or closed. */
    public ReentrantLock rewriting() {
        return rewriting;
    }

    /**
     * Replaces segments by their compacted form, durably. Callers must hold {@link #rewriting}.
     *
     * @param epochsLeft the leader epochs of the compacted segment's batches
     * @param expired the tombstones and markers that the compaction has removed
     * @return false if a trim has removed some of the segments meanwhile; the replacement is then discarded
     */
    public boolean replace(Segment compacted, Set<Integer> epochsLeft, long cleanedOffset, Expirations expired)
            throws IOException {
        return LockUtils.inLock(commits.lock, () -> {
            synchronized (this) {
                var before = manifest();
                if (before.segment(compacted.baseOffset()).isEmpty()) {
                    files.discard(compacted.name(), 0);
                    return false;
                }
                view = view.with(before.compacted(
                        compacted,
                        epochsLeft,
                        cleanedOffset,
                        before.expirations().plus(expired)));
                removals.incrementAndGet();
                commits.removed(before.segments()
                        .subList(before.indexOf(compacted.baseOffset()), before.indexOf(compacted.endOffset())));
            }
            commit();
            return true;
        });
    }

    /** Forgets the producers whose last marker is older than a time, in ms since the epoch. */
    public synchronized void forgetProducers(long beforeMs) {
        var all = manifest().transactions();
        var kept = all.retain(producer -> producer.isOpen() || producer.timestampMs() >= beforeMs);
        if (kept.byId().size() < all.byId().size()) {
            view = view.with(
                    manifest().withActive(manifest().segments().getLast().with(kept)));
        }
    }

    /** Syncs all records and stores the manifest. */
    public void commit() throws IOException {
        LockUtils.inLock(commits.lock, () -> {
            requireOpen();
            if (!isCommitted()) {
                commits.end(commits.store(manifest()));
            }
        });
    }

    /** Syncs all records for a log that is opened with its {@link Tail}, which seldom needs a new manifest. */
    public void syncTail() throws IOException {
        LockUtils.inLock(commits.lock, () -> {
            requireOpen();
            var next = manifest();
            var stored = commits.stored();
            // The checksum of a tail covers only one segment.
            if (hasRecoverableTail()
                    && stored.startOffset() == next.startOffset()
                    && next.segments().size() == Math.max(1, stored.segments().size())
                    && !commits.hasRemoved()) {
                commits.syncRecords(next);
            } else {
                commit();
            }
        });
    }

    /** Whether all records after the stored manifest would be recovered as its {@link Tail}. */
    public boolean hasRecoverableTail() {
        return commits.stored().endOffset() >= tailStartMin;
    }

    /** The newest state whose records are on disk. */
    public Manifest synced() {
        return commits.synced();
    }

    /** Whether the manifest on disk is the newest one. */
    public boolean isCommitted() {
        return commits.isStored(manifest());
    }

    /** Whether a commit would free disk space. */
    public boolean hasRemovedSegments() {
        return commits.hasRemoved();
    }

    /** Whether a sync has failed, so that the log has to be opened again. */
    public boolean hasFailed() {
        return commits.hasFailed();
    }

    /** Reports segments whose files are missing or short, and writes the manifest again if its file has changed. */
    public void inspect() throws IOException {
        LockUtils.inLock(commits.lock, () -> {
            requireOpen();
            for (var segment : manifest().segments()) {
                try {
                    var _ = files.file(segment.name()).requireSize(segment.sizeBytes());
                } catch (SegmentException e) {
                    report(e);
                }
            }
            if (commits.forgetIfChanged() && files.damage().isEmpty()) {
                LOG.atWarn()
                        .addKeyValue("file", files.manifest().path())
                        .log("A manifest was deleted or changed, and is written again");
                commit();
            }
        });
    }

    /** Reports damage unless its segment has been trimmed meanwhile. */
    private synchronized void report(SegmentException damage) {
        if (manifest().segment(damage.baseOffset()).isPresent()) {
            var _ = files.damaged(damage);
        }
    }

    public boolean isClosed() {
        return closed;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
    }

    /** Ends all changes of the files, without a commit. The slices of earlier reads stay readable. */
    public void close() {
        LockUtils.inLock(
                rewriting,
                () -> LockUtils.inLock(commits.lock, () -> {
                    synchronized (this) {
                        closed = true;
                        removals.incrementAndGet();
                        files.stopAppending();
                    }
                }));
    }
}
