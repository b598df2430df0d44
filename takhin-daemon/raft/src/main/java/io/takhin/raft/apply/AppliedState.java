package io.takhin.raft.apply;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Owns a Raft group's state machine and the position of its last applied entry, and keeps the two consistent. Three
 * things change or read the machine: applying an entry, capturing a snapshot, and installing the leader's snapshot.
 * They exclude each other, so a snapshot always has exactly the entries up to its index. No snapshot is taken of a
 * state that is half installed or has half an entry. Thread-safe.
 */
public final class AppliedState {

    /**
     * When a snapshot is due.
     *
     * @param intervalNanos maximum time since the previous one
     * @param bytes maximum number of bytes applied since the previous one
     */
    public record Limits(long intervalNanos, long bytes) {}

    /** Decides whether a leader's snapshot may replace the state. */
    @FunctionalInterface
    public interface SnapshotCheck {
        /** Throws if the snapshot must not replace the state. */
        void accept(Snapshot snapshot) throws IOException;
    }

    /**
     * While a partition's log is offline on this node, no snapshot is written, so that the Raft log keeps the entries
     * that the partition will need. Once this multiple of the usual number of bytes has been applied, one is written
     * anyway; the partition must then copy its records from another node.
     */
    private static final int INCOMPLETE_FACTOR = 4;

    private final RaftGroupMachine machine;
    private final Snapshotter snapshotter;
    private final Limits limits;
    private final LongSupplier nanoTime;

    /** Guards the machine and all fields below, except while {@link #copying}. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition copied = lock.newCondition();

    /**
     * Whether a thread is copying a snapshot. It then owns the machine and the fields below without holding the lock,
     * because a copy can take hours.
     */
    private boolean copying;

    private final EntryParts parts = new EntryParts();

    /** Whether a snapshot was due while an entry was pending in {@link #parts}. */
    private boolean snapshotDeferred;

    private long bytesSinceSnapshot;
    private long snapshotNanos;

    /** True while an installation is incomplete or has failed half-way: the state must not be snapshotted. */
    private boolean installing;

    /**
     * True while the machine applies an entry. It stays true if that throws: the machine may then have half of an entry
     * that {@link #last} does not include, so the state must be neither snapshotted nor changed.
     */
    private boolean applying;

    /**
     * The machine already has all entries up to this position, from a snapshot. If Ratis passes one of these entries
     * again, it is skipped.
     */
    private LogPosition included = LogPosition.START;

    /** Whether the state is final, see {@link #applyAhead}. */
    private boolean sealed;

    /** Whether the snapshot of the last installed state could not be written. */
    private boolean isUnwritten;

    /** The position of the last applied entry. Volatile because it is also read without the lock. */
    private volatile LogPosition last = LogPosition.START;

    /**
     * Creates the state of a machine that has loaded its newest snapshot; {@code nanoTime} replaces
     * {@link System#nanoTime}.
     */
    public AppliedState(RaftGroupMachine machine, Snapshotter snapshotter, Limits limits, LongSupplier nanoTime) {
        this.machine = machine;
        this.snapshotter = snapshotter;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.snapshotNanos = nanoTime.getAsLong();
    }

    /** Whether another node's snapshot is being copied. */
    public boolean isCopying() {
        lock.lock();
        try {
            return copying;
        } finally {
            lock.unlock();
        }
    }

    /** The last entry that was applied or is part of the installed snapshot. */
    public LogPosition last() {
        return last;
    }

    /** Acquires the lock, after waiting until no snapshot is being copied. */
    private void lockState() {
        lock.lock();
        while (copying) {
            copied.awaitUninterruptibly();
        }
    }

    /**
     * Prepares for the entries after the newest snapshot, which Ratis passes next. If the machine is ahead of that
     * snapshot, the entries that it already has are skipped.
     */
    public void restart() {
        lockState();
        try {
            snapshotter
                    .newest()
                    .map(Snapshot::at)
                    .filter(at -> at.index() > last.index())
                    .ifPresent(at -> last = at);
            included = last;
        } finally {
            lock.unlock();
        }
    }

    /** Applies an entry and returns the reply; empty if the machine already has the entry, or its state is final. */
    public Optional<byte[]> apply(LogPosition at, ByteBuffer entry) throws IOException {
        lockState();
        try {
            if (sealed || at.index() <= included.index()) {
                return Optional.empty();
            }
            // If an installation failed half-way, the leader continues with log entries instead.
            abandonInstall();
            int bytes = entry.remaining();
            var reply = EntryParts.isPart(entry) ? applyPart(at, entry) : applyWhole(at, entry.asReadOnlyBuffer());
            advance(at);
            bytesSinceSnapshot += bytes;
            if (snapshotDeferred
                    || bytesSinceSnapshot >= limits.bytes
                    || nanoTime.getAsLong() - snapshotNanos >= limits.intervalNanos) {
                snapshot();
            }
            return Optional.of(reply);
        } finally {
            lock.unlock();
        }
    }

    private void abandonInstall() throws IOException {
        if (installing) {
            machine.abandonInstall();
            installing = false;
        }
    }

    /** Adds a part of an entry. The last part gets the machine's reply; the other parts get an empty reply. */
    private byte[] applyPart(LogPosition at, ByteBuffer part) {
        return parts.add(at, part).map(entry -> applyWhole(at, entry)).orElseGet(() -> new byte[0]);
    }

    private void advance(LogPosition at) {
        last = at;
        if (!parts.isPending(at)) {
            parts.close();
        }
    }

    private byte[] applyWhole(LogPosition at, ByteBuffer entry) {
        if (applying) {
            throw new IllegalStateException("an entry after " + last + " was applied only in part");
        }
        applying = true;
        try {
            var reply = machine.apply(at.term(), at.index(), entry);
            applying = false;
            return reply;
        } catch (UnsupportedLevelException e) {
            // Thrown before anything changes.
            applying = false;
            throw e;
        }
    }

    /**
     * Applies the log's entries up to {@code lastIndex}, although they are not known to be committed, and makes the
     * state final. Another Raft group continues from this state, so entries and snapshots from a returning leader are
     * ignored.
     */
    void applyAhead(RaftGroupMachine.History log, long lastIndex) throws IOException {
        exclusively(() -> {
            if (sealed) {
                return;
            }
            // No leader will complete a pending installation, and no snapshot could be taken of a half-installed state.
            abandonInstall();
            for (long index = last.index() + 1; index <= lastIndex; index++) {
                var entry = log.entry(index);
                if (entry.isPresent()) {
                    var _ = apply(
                            new LogPosition(entry.get().term(), index),
                            entry.get().bytes());
                    included = last;
                }
            }
            parts.close();
            sealed = true;
        });
    }

    /**
     * Advances the applied position over one of Raft's own entries, such as a configuration. Returns false if the
     * machine is already beyond it.
     */
    public boolean passed(LogPosition at) {
        lockState();
        try {
            if (sealed || at.index() <= included.index()) {
                return false;
            }
            advance(at);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts to write a snapshot in the background if anything was applied since the last one. Does nothing while
     * another node's snapshot is being copied.
     */
    public void snapshot() {
        lock.lock();
        try {
            snapshotDeferred = !copying && parts.isPending(last);
            if (isWritable() && !isHeld()) {
                snapshotter.write(last, machine.capture());
                bytesSinceSnapshot = 0;
            }
            snapshotNanos = nanoTime.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    private boolean isWritable() {
        return !copying && !installing && !applying && last.index() >= 0 && !parts.isPending(last);
    }

    private boolean isHeld() {
        if (machine.isWhole() || bytesSinceSnapshot >= INCOMPLETE_FACTOR * limits.bytes) {
            return false;
        }
        snapshotter.hold("a partition's replica is offline, so its entries are kept: see takhin health");
        return true;
    }

    /**
     * Runs a step between two entries.
     *
     * @throws IOException if the step fails, or if another node's snapshot is being copied
     */
    public void exclusively(RaftGroupMachine.Step step) throws IOException {
        lock.lock();
        try {
            if (copying) {
                throw new IOException("the leader's snapshot is being copied");
            }
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes a snapshot; it is on disk on return. Does nothing while another node's snapshot is being copied, an entry
     * lacks parts, or an offline partition needs the entries.
     */
    public void snapshotNow() throws IOException {
        lock.lock();
        try {
            long before =
                    snapshotter.newest().map(newest -> newest.at().index()).orElse(-1L);
            if (isWritable() && last.index() > before && !isHeld()) {
                snapshotter.writeNow(last, machine.capture());
            } else if (!copying) {
                var _ = snapshotter.repair();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Replaces the state by the leader's newest snapshot and the records that it refers to. The state survives a power
     * loss on return.
     *
     * @throws IOException if the snapshot is not newer than this state, or can't be copied completely; what was copied
     *     is kept, and the next attempt resumes there
     */
    public LogPosition install(RaftGroupMachine.Source leader, SnapshotCheck check) throws IOException {
        var snapshot = machine.newestSnapshot(leader);
        check.accept(snapshot);
        lockState();
        try {
            if (sealed) {
                throw new IOException("the Raft group is being replaced");
            }
            copying = true;
        } finally {
            lock.unlock();
        }
        try {
            return install(snapshot, leader);
        } finally {
            endCopy();
        }
    }

    private void endCopy() {
        lock.lock();
        try {
            copying = false;
            copied.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private LogPosition install(Snapshot snapshot, RaftGroupMachine.Source leader) throws IOException {
        if (installing || snapshot.at().index() > last.index()) {
            installing = true;
            machine.install(snapshot.at().index(), snapshot.body(), leader);
            installing = false;
            parts.close();
            // The machine already has this state, even if its snapshot could not be written.
            snapshotter.continues(snapshot);
            included = snapshot.at();
            last = snapshot.at();
            isUnwritten = true;
        } else if (!isUnwritten) {
            throw new IOException(
                    "the leader's snapshot at " + snapshot.at() + " is older than the state of this node, " + last);
        }
        snapshotter.writeNow(last, machine.capture());
        isUnwritten = false;
        return last;
    }
}
