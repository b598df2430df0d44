package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.LogPosition;
import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Commits;
import org.apache.ratis.server.raftlog.segmented.LogQueue.Task;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncationSegments;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name, which writes the files of a Raft group's log. Tasks run one after another, and
 * entries that were queued meanwhile share one sync. {@link LogQueue} owns the tasks and the writer thread; all fields
 * except the volatile ones belong to the writing thread.
 *
 * <p>Futures of entries complete once the entries are synced, in the writing thread. Their callbacks must not wait for
 * another append. Appending never blocks; the queue is bounded by the limit of {@code LocalSubmitter}.
 *
 * <p>After a failed write no further write is attempted: all later tasks fail, and the state machine is notified.
 */
@NullMarked
final class SegmentedRaftLogWorker {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedRaftLogWorker.class);

    private final StateMachine stateMachine;
    private final Runnable synced;
    private final RaftServer.@Nullable Division server;

    private final LogFiles files;
    private final LogQueue queue;
    private final List<Task> unsynced = new ArrayList<>();
    private @Nullable IOException failure;

    /** The first index of each queued truncation. Guarded by itself, as is each change of {@link #flushIndex}. */
    private final Deque<Long> truncations = new ArrayDeque<>();

    private volatile long flushIndex;
    private volatile boolean closed;

    SegmentedRaftLogWorker(
            String name,
            StateMachine stateMachine,
            Runnable synced,
            RaftServer.@Nullable Division server,
            LogFiles files) {
        this.stateMachine = stateMachine;
        this.synced = synced;
        this.server = server;
        this.files = files;
        this.queue = new LogQueue(name, this::execute, this::sync, this::closeFiles);
    }

    /** Continues after the entries that were read at start-up. */
    void start(LogPosition last, @Nullable File open) throws IOException {
        files.resume(last, open);
        flushIndex = last.index();
        queue.start();
    }

    /**
     * The last entry up to which the log is synced. Entries that a queued truncation removes do not count: others with
     * the same indexes may already follow it in the queue.
     */
    long getFlushIndex() {
        return flushIndex;
    }

    void startLogSegment(long first) {
        queue.add(new FileTask(first, () -> files.startSegment(first)));
    }

    void rollLogSegment(LogSegment segment) {
        closeLogSegment(segment);
        startLogSegment(segment.getEndIndex() + 1);
    }

    void closeLogSegment(LogSegment segment) {
        long first = segment.getStartIndex();
        long last = segment.getEndIndex();
        queue.add(new FileTask(last, () -> files.closeSegment(first, last)));
    }

    CompletableFuture<Long> writeLogEntry(LogEntryProto entry) {
        return queued(new Entry(entry));
    }

    private CompletableFuture<Long> queued(Task task) {
        queue.add(task);
        return task;
    }

    /** Completes when everything that was queued before is synced; fails if any earlier write failed. */
    CompletableFuture<Long> syncAll() {
        return queued(new FileTask(flushIndex, () -> {}));
    }

    CompletableFuture<Long> truncate(TruncationSegments segments, LogPosition kept) {
        long first = kept.index() + 1;
        synchronized (truncations) {
            truncations.add(first);
            publishFlushed(flushIndex);
        }
        return queued(new FileTask(first - 1, () -> {
            files.truncate(segments, kept);
            synchronized (truncations) {
                truncations.remove();
                publishFlushed(files.lastIndex());
            }
        }));
    }

    /** Publishes the last synced entry, without those that a queued truncation removes. */
    private void publishFlushed(long last) {
        synchronized (truncations) {
            flushIndex = truncations.stream().mapToLong(first -> first - 1).reduce(last, Math::min);
        }
    }

    CompletableFuture<Long> deleteSpares() {
        return queued(new FileTask(flushIndex, files::deleteSpares));
    }

    CompletableFuture<Long> purge(TruncationSegments segments) {
        return queued(new FileTask(segments.maxEndIndex(), () -> files.purge(segments)));
    }

    /** Continues after an installed snapshot. */
    void skipTo(LogPosition snapshot) {
        long last = snapshot.index();
        queue.add(new FileTask(last, () -> {
            files.skipTo(snapshot);
            publishFlushed(files.lastIndex());
        }));
    }

    /** Executes what is queued and stops, within a timeout. */
    void close() {
        queue.close();
        closed = true;
    }

    private void closeFiles() {
        try {
            files.close();
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Could not close a Raft log file");
        }
    }

    private interface IoAction {
        void run() throws IOException;
    }

    /** A change of files. All earlier entries are synced first. */
    private static final class FileTask extends Task {

        private final long endIndex;
        private final IoAction step;

        FileTask(long endIndex, IoAction step) {
            this.endIndex = endIndex;
            this.step = step;
        }

        @Override
        void execute() throws IOException {
            step.run();
        }

        @Override
        long endIndex() {
            return endIndex;
        }
    }

    /** Writes an entry. It completes with the next sync. */
    private final class Entry extends Task {

        private final LogEntryProto entry;

        Entry(LogEntryProto entry) {
            this.entry = entry;
        }

        @Override
        void execute() throws IOException {
            files.write(entry);
        }

        @Override
        long endIndex() {
            return entry.getIndex();
        }
    }

    private void execute(Task task) {
        if (task instanceof Entry) {
            unsynced.add(task);
            attempt(task::execute);
        } else {
            sync();
            end(task, attempt(task::execute));
        }
    }

    /** Syncs the written entries and completes their futures. */
    private void sync() {
        if (unsynced.isEmpty()) {
            return;
        }
        boolean done = attempt(() -> {
            files.sync();
            publishFlushed(files.lastIndex());

            if (server == null || !Commits.advance(server)) {
                synced.run();
            }
        });
        var tasks = List.copyOf(unsynced);
        unsynced.clear();
        tasks.forEach(task -> end(task, done));
    }

    private void end(Task task, boolean done) {
        if (done) {
            task.complete(task.endIndex());
        } else {
            task.completeExceptionally(failure);
        }
    }

    private boolean attempt(IoAction step) {
        if (failure == null) {
            try {
                step.run();
            } catch (IOException | RuntimeException e) {
                failure = new IOException("the Raft log can't be written", e);
                // On a slow disk the writer can outlive the log, whose directory may then be gone.
                if (!closed) {
                    stateMachine.event().notifyLogFailed(e, null);
                }
            }
        }
        return failure == null;
    }
}
