package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogMarkFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Ratis's class of this name: the log of a Raft group, in files of limited size. Differences:
 *
 * <ul>
 *   <li>A follower that receives entries again, because the leader did not get its answer, must confirm them only once
 *       they are synced (Raft §5.3). Ratis 3.3.1 confirms entries that are still being written, or whose write failed.
 *   <li>An entry appended while a snapshot is installed always has a file.
 *   <li>Entries contain their data; Ratis can also leave it to the state machine.
 * </ul>
 *
 * <p>Reads are thread-safe. Changes are made by one thread at a time, which {@link RaftLogBase} checks; they return
 * before they are durable, and their futures complete when they are.
 */
@NullMarked
public final class SegmentedRaftLog extends RaftLogBase {

    private final RaftServer.@Nullable Division server;
    private final StateMachine stateMachine;
    private final Consumer<LogEntryProto> truncated;
    private final RaftStorage storage;
    private final long segmentBytesMax;
    private final SegmentedRaftLogMetrics metrics;
    private final SegmentedRaftLogCache cache;
    private final EntryCache contents = new EntryCache(Runtime.getRuntime().maxMemory());
    private final SegmentedRaftLogWorker writer;
    private final LogGuard guard;
    private volatile boolean voteUnwritten;

    private SegmentedRaftLog(Builder options) throws IOException {
        super(options.member(), options.snapshotIndex, options.properties());
        this.server = options.server;
        this.stateMachine = Objects.requireNonNull(options.stateMachine);
        this.truncated = options.truncated;
        this.storage = Objects.requireNonNull(options.storage);
        this.segmentBytesMax =
                RaftServerConfigKeys.Log.segmentSizeMax(options.properties()).getSize();
        this.metrics = new SegmentedRaftLogMetrics(options.member());
        this.cache = new SegmentedRaftLogCache(options.member(), storage, options.properties(), metrics);
        var marks = new LogMarkFile(
                storage.getStorageDir().getCurrentDir().toPath(),
                ((RaftStorageImpl) storage).meta().logId());
        this.guard = new LogGuard(this, server, stateMachine, (RaftStorageImpl) storage, marks);
        this.writer = new SegmentedRaftLogWorker(
                options.member() + "-log",
                stateMachine,
                options.synced,
                server,
                new LogFiles(storage, segmentBytesMax, marks));
    }

    @Override
    public SegmentedRaftLogMetrics getRaftLogMetrics() {
        return metrics;
    }

    @Override
    protected void openImpl(long snapshotted, @Nullable Consumer<LogEntryProto> listener) throws IOException {
        try (var _ = writeLock()) {
            for (var path : LogSegmentPath.getLogSegmentPaths(storage)) {
                cache.loadSegment(path, false, listener);
            }
            if (!cache.isEmpty() && cache.getEndIndex() < snapshotted) {
                // The snapshot is ahead of the log, so new entries would leave a gap.
                var _ = purgeTo(snapshotted);
            }
        }
        var open = cache.getOpenSegment();
        writer.start(entryAt(Math.max(cache.getEndIndex(), snapshotted)), open == null ? null : open.getFile());
    }

    @Override
    public long getStartIndex() {
        return cache.getStartIndex();
    }

    @Override
    public long getFlushIndex() {
        return writer.getFlushIndex();
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        checkLogState();
        LogSegment segment;
        LogSegment.LogRecord position;
        try (var _ = readLock()) {
            segment = cache.getSegment(index);
            position = segment == null ? null : segment.getLogRecord(index);
            if (position == null) {
                return null;
            }
            var cached = contents.get(position.getTermIndex());
            if (cached != null) {
                return cached;
            }
        }
        try {
            var read = segment.read(position.getTermIndex(), getFlushIndex());
            contents.addReadAhead(read.subList(1, read.size()));
            return read.getFirst();
        } catch (RaftLogIOException e) {
            // Unless it was purged or truncated meanwhile, the file is damaged. The next start repairs it.
            if (!Thread.currentThread().isInterrupted()
                    && isOpened()
                    && position.getTermIndex().equals(termIndex(index))) {
                stateMachine.event().notifyLogFailed(e, null);
            }
            throw e;
        }
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        var entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException("entry " + index + " is not in " + getName());
        }
        return newEntryWithData(entry, null);
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        checkLogState();
        return termIndex(index);
    }

    @Nullable
    TermIndex termIndex(long index) {
        try (var _ = readLock()) {
            return cache.getTermIndex(index);
        }
    }

    @Override
    public LogEntryHeader[] getEntries(long start, long end) {
        checkLogState();
        try (var _ = readLock()) {
            return cache.getTermIndices(start, end);
        }
    }

    @Override
    public @Nullable TermIndex getLastEntryTermIndex() {
        checkLogState();
        return lastTermIndex();
    }

    private LogPosition entryAt(long index) {
        return new LogPosition(guard.positionOf(index).term(), index);
    }

    LogGuard guard() {
        return guard;
    }

    @Nullable
    TermIndex lastTermIndex() {
        try (var _ = readLock()) {
            return cache.getLastTermIndex();
        }
    }

    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto entry, @Nullable TransactionContext unused) {
        checkLogState();
        try (var _ = writeLock()) {
            validateLogEntry(entry);
            var open = cache.getOpenSegment();
            if (open == null) {
                cache.addOpenSegment(entry.getIndex());
                writer.startLogSegment(entry.getIndex());
            } else if (!fits(entry, open)) {
                cache.rollOpenSegment(true);
                writer.rollLogSegment(open);
            }
            cache.verifyAppendEntryIndex(entry);
            var written = writer.writeLogEntry(entry);
            cache.appendEntry(entry, LogSegment.Op.WRITE_CACHE_WITHOUT_STATE_MACHINE_CACHE);
            contents.append(entry);
            evict();
            return written;
        }
    }

    /** Whether a file has room for an entry. A file has entries of one term, and at least one. */
    private boolean fits(LogEntryProto entry, LogSegment open) {
        long bytes = LogSegment.getEntrySize(entry, LogSegment.Op.CHECK_SEGMENT_FILE_FULL);
        var last = open.getLastTermIndex();
        return (last == null || last.getTerm() == entry.getTerm())
                && open.getTotalFileSize() < segmentBytesMax
                && (bytes > segmentBytesMax || open.getTotalFileSize() + bytes <= segmentBytesMax);
    }

    /**
     * Appends what a leader sent. Removes entries that conflict with it and skips those that the log already has. The
     * futures complete when all of {@code entries} are synced, whether or not this call appended them.
     */
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        checkLogState();
        if (entries.isEmpty()) {
            return List.of();
        }
        try (var _ = writeLock()) {
            var known = cache.computeTruncateIndices(this::notifyTruncated, entries);
            var futures = new ArrayList<CompletableFuture<Long>>();
            if (known.getTruncateIndex() != INVALID_LOG_INDEX) {
                guard.requireUncommitted(known.getTruncateIndex());
                futures.add(truncate(known.getTruncateIndex()));
            }
            entries.subList(known.getArrayIndex(), entries.size()).forEach(entry -> futures.add(appendEntry(entry)));
            if (futures.isEmpty()) {
                futures.add(writer.syncAll());
            }
            return futures;
        } catch (IOException e) {
            return List.of(CompletableFuture.failedFuture(e));
        }
    }

    private void notifyTruncated(TermIndex position) {
        try {
            truncated.accept(get(position.getIndex()));
        } catch (RaftLogIOException e) {
            LOG.atWarn().addKeyValue("entry", position).setCause(e).log("Could not read an entry that is truncated");
        }
    }

    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        checkLogState();
        try (var _ = writeLock()) {
            var files = cache.truncate(index);
            contents.truncate(index);
            return files == null
                    ? CompletableFuture.completedFuture(index)
                    : writer.truncate(files, entryAt(index - 1));
        }
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        try (var _ = writeLock()) {
            var files = cache.purge(index);
            updateSnapshotIndexFromStateMachine();
            return files == null ? CompletableFuture.completedFuture(index) : writer.purge(files);
        }
    }

    /** Deletes the closed files that end before an entry of the snapshot, keeping none for followers or for reuse. */
    public CompletableFuture<Long> release(long index) {
        checkLogState();
        return purgeTo(index - 1).thenCombine(writer.deleteSpares(), (purged, _) -> purged);
    }

    private CompletableFuture<Long> purgeTo(long index) {
        return purgeImpl(index).whenComplete((purged, _) -> updatePurgeIndex(purged));
    }

    /** Continues after an installed snapshot, in a new file if the open one has no later entries. */
    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long last) {
        try (var _ = writeLock()) {
            updateSnapshotIndex(last);
            writer.skipTo(new LogPosition(guard.snapshot().term(), last));
            var open = cache.getOpenSegment();
            if (open != null && open.hasEntries() && open.getEndIndex() <= last) {
                writer.closeLogSegment(open);
                cache.rollOpenSegment(false);
            }
            return purgeTo(last);
        }
    }

    /** Removes the entries from the heap that are no longer needed there. Each append does that too. */
    public void evict() {
        if (server == null) {
            contents.evict(getFlushIndex());
            return;
        }
        var info = server.getInfo();
        var followers = Objects.requireNonNullElse(info.getFollowerNextIndices(), new long[0]);
        var readers = Arrays.copyOf(followers, followers.length + 1);
        readers[followers.length] = info.getLastAppliedIndex() + 1;
        // The lock keeps a truncation from lowering the flush index meanwhile.
        try (var _ = readLock()) {
            contents.evict(getFlushIndex(), readers);
        }
    }

    /** Writes the server's term and vote; durable on return. */
    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        boolean written = false;
        try {
            storage.getMetadataFile().persist(metadata);
            written = true;
        } finally {
            voteUnwritten = !written;
        }
    }

    /** Whether the newest term and vote could not be written. */
    public boolean isVoteUnwritten() {
        return voteUnwritten;
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return storage.getMetadataFile().getMetadata();
    }

    @Override
    public void close() throws IOException {
        try {
            guard.update();
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("Could not record the commit index");
        }
        try (var _ = writeLock()) {
            super.close();
            cache.close();
        }
        writer.close();
        storage.close();
        metrics.unregister();
    }

    @Override
    public String toLogEntryString(LogEntryProto entry) {
        return LogProtoUtils.toLogEntryString(entry, stateMachine::toStateMachineLogEntryString);
    }

    /** Creates a builder, as the server expects it. */
    public static Builder newBuilder() {
        return new Builder();
    }

    /** The parts of a log. */
    public static final class Builder {

        private @Nullable RaftGroupMemberId member;
        private RaftServer.@Nullable Division server;
        private @Nullable StateMachine stateMachine;
        private @Nullable RaftStorage storage;
        private @Nullable RaftProperties properties;
        private Consumer<LogEntryProto> truncated = _ -> {};
        private Runnable synced = () -> {};
        private LongSupplier snapshotIndex = () -> INVALID_LOG_INDEX;

        private Builder() {}

        private RaftGroupMemberId member() {
            return Objects.requireNonNull(member);
        }

        private RaftProperties properties() {
            return Objects.requireNonNull(properties);
        }

        /** This node's membership in the Raft group. */
        public Builder setMemberId(RaftGroupMemberId value) {
            member = value;
            return this;
        }

        /** The server, and with it the state machine. */
        public Builder setServer(RaftServer.Division value) {
            server = value;
            return setStateMachine(value.getStateMachine());
        }

        /** Is notified when the log can't be written. */
        public Builder setStateMachine(StateMachine value) {
            stateMachine = value;
            return this;
        }

        /** Receives each entry that is truncated. */
        public Builder setNotifyTruncatedLogEntry(Consumer<LogEntryProto> value) {
            truncated = value;
            return this;
        }

        /** Does nothing: the server creates the context of an entry when it applies it. */
        public Builder setGetTransactionContext(BiFunction<LogEntryProto, Boolean, TransactionContext> unused) {
            return this;
        }

        /** Runs after each sync that {@link org.apache.ratis.server.impl.Commits} did not handle. */
        public Builder setSubmitUpdateCommitEvent(Runnable value) {
            synced = value;
            return this;
        }

        /** The directory of the files. */
        public Builder setStorage(RaftStorage value) {
            storage = value;
            return this;
        }

        /** The index of the newest snapshot. */
        public Builder setSnapshotIndexSupplier(LongSupplier value) {
            snapshotIndex = value;
            return this;
        }

        /** The server's settings. */
        public Builder setProperties(RaftProperties value) {
            properties = value;
            return this;
        }

        /** Creates a log that is not open yet. */
        public SegmentedRaftLog build() throws IOException {
            return new SegmentedRaftLog(this);
        }
    }
}
