package io.takhin.daemon.storage.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.storage.verify.BatchScanner;
import io.takhin.daemon.storage.verify.IndexRebuild;
import io.takhin.daemon.storage.verify.LogVerifier;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.server.util.LockUtils;
import org.apache.kafka.server.util.LockUtils.ThrowingRunnable;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Synchronizes changes of one log's segments: appends, truncations, retention, compaction and deletion. Thread-safe.
 * Calls wait for the operation in progress; a compaction aborts in their favour.
 */
public final class SegmentChanges {

    private final PartitionId id;
    private final UnifiedLog log;
    private final LogTasks tasks;
    private final KafkaPartitionLog.Checkpoints checkpoints;
    private final LogVerifier verifier;

    /** Held by appends and by operations that must not run concurrently with one: truncation, closing. */
    private final ReentrantLock writeLock = new ReentrantLock();

    /**
     * Held while segments are rewritten or deleted: retention, compaction, truncation. Must not be acquired while
     * holding {@link #writeLock}.
     */
    private final ReentrantLock maintenance = new ReentrantLock();

    private volatile boolean deleted;

    SegmentChanges(PartitionId id, UnifiedLog log, LogTasks tasks, KafkaPartitionLog.Checkpoints checkpoints) {
        this.id = id;
        this.log = log;
        this.tasks = tasks;
        this.checkpoints = checkpoints;
        this.verifier = new LogVerifier(log, this::rebuildIndexes, damage -> checkpoints.damaged(id, damage));
    }

    /** A change with a result. */
    @FunctionalInterface
    interface Change<T> {
        T run() throws IOException;
    }

    /** Verifies segments before their contents are used. */
    LogVerifier verifier() {
        return verifier;
    }

    public ReentrantLock maintenance() {
        return maintenance;
    }

    private void rebuildIndexes(LogSegment segment, BatchScanner scanner) throws IOException {
        writeLock.lock();
        try {
            IndexRebuild.rebuild(segment, scanner, log.config().indexInterval, segment.equals(log.activeSegment()));
        } finally {
            writeLock.unlock();
        }
    }

    /** Runs an append. Returns empty without running it if the log was deleted. */
    <T> Optional<T> unlessDeleted(Change<T> append) throws IOException {
        writeLock.lock();
        try {
            return deleted ? Optional.empty() : Optional.of(append.run());
        } finally {
            writeLock.unlock();
        }
    }

    /** Runs a change while no append runs and no index is rebuilt. */
    public void withWriteLock(Runnable change) {
        writeLock.lock();
        try {
            change.run();
        } finally {
            writeLock.unlock();
        }
    }

    /** Runs a change that removes or rewrites segments. */
    void withMaintenanceLock(ThrowingRunnable<IOException> change) throws IOException {
        LockUtils.inLock(maintenance, change);
    }

    /**
     * Removes all records from {@code offset} on by running {@code truncation}. First lowers the recovery point on
     * disk.
     */
    void truncate(long offset, Runnable truncation) throws IOException {
        withMaintenanceLock(() -> {
            checkpoints.truncate(id, offset, () -> withWriteLock(() -> tasks.truncate(truncation)));
            // Not under the write lock: the verifier takes it to rebuild an index.
            verifier.truncated();
        });
    }

    /** Stops appends, retention and compaction. Reads in progress may complete. */
    public void markDeleted() {
        LockUtils.inLock(maintenance, () -> withWriteLock(() -> deleted = true));
    }

    public boolean isDeleted() {
        return deleted;
    }
}
