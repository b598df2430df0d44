package io.takhin.raft.apply;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.raft.LogPosition;
import io.takhin.raft.checkpoint.Checkpoint;
import io.takhin.raft.checkpoint.Checkpointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * A group's state machine and its last applied entry. Applying, capturing and installing are mutually exclusive.
 * Thread-safe.
 */
public final class AppliedState {

    /**
     * When a checkpoint is due.
     *
     * @param intervalNanos maximum time since the previous one
     * @param bytes maximum number of bytes applied since the previous one
     */
    public record Limits(long intervalNanos, long bytes) {}

    /**
     * While a replica is offline no checkpoint is written, so that its entries stay in the Raft log. After this many
     * times the usual number of bytes one is written anyway; the replica then has to copy records from another node.
     */
    private static final int INCOMPLETE_FACTOR = 4;

    private final RaftGroupMachine machine;
    private final Checkpointer checkpointer;
    private final Limits limits;
    private final LongSupplier nanoTime;

    /** Guards the machine and all fields below, except while {@link #copying}. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition copied = lock.newCondition();

    /**
     * Whether a thread is copying a checkpoint. It then owns the machine and the fields below without holding the lock,
     * because a copy can take hours.
     */
    private boolean copying;

    private long bytesSinceCheckpoint;
    private long checkpointNanos;

    /** True while an installation is incomplete or has failed half-way: the state must not be checkpointed. */
    private boolean installing;

    /**
     * True while the machine applies an entry, and for good after an {@link Error} meanwhile: the machine may then have
     * half of an entry that {@link #last} does not include, so the state must be neither checkpointed nor changed.
     */
    private boolean applying;

    /** Ratis may pass entries up to this one although the machine has them; they are skipped. */
    private LogPosition included = LogPosition.START;

    /** Whether the checkpoint of the last installed state could not be written. */
    private boolean isUnwritten;

    /** Volatile because it is also read without the lock. */
    private volatile LogPosition last = LogPosition.START;

    /**
     * Creates the state of a machine that has loaded its newest checkpoint; {@code nanoTime} replaces
     * {@link System#nanoTime}.
     */
    public AppliedState(RaftGroupMachine machine, Checkpointer checkpointer, Limits limits, LongSupplier nanoTime) {
        this.machine = machine;
        this.checkpointer = checkpointer;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.checkpointNanos = nanoTime.getAsLong();
    }

    /** Whether another node's checkpoint is being copied. */
    public boolean isCopying() {
        lock.lock();
        try {
            return copying;
        } finally {
            lock.unlock();
        }
    }

    /** The last entry that was applied or is part of the installed checkpoint. */
    public LogPosition last() {
        return last;
    }

    /** Locks as soon as no checkpoint is being copied. */
    private void lockState() {
        lock.lock();
        while (copying) {
            copied.awaitUninterruptibly();
        }
    }

    /**
     * Prepares for the entries after the newest checkpoint, which Ratis passes next. If the machine is ahead of that
     * checkpoint, it skips those that it has.
     */
    public void restart() {
        lockState();
        try {
            checkpointer
                    .newest()
                    .map(Checkpoint::at)
                    .filter(at -> at.index() > last.index())
                    .ifPresent(at -> last = at);
            included = last;
        } finally {
            lock.unlock();
        }
    }

    /** Applies an entry and returns the reply; empty if the machine already has the entry. */
    public Optional<byte[]> apply(LogPosition at, ByteBuffer entry) throws IOException {
        lockState();
        try {
            if (at.index() <= included.index()) {
                return Optional.empty();
            }
            if (installing) {
                // The installation failed half-way, and the leader continues with log entries instead.
                machine.abandonInstall();
                installing = false;
            }
            int bytes = entry.remaining();
            var reply = applyWhole(at, entry);
            last = at;
            bytesSinceCheckpoint += bytes;
            if (bytesSinceCheckpoint >= limits.bytes
                    || nanoTime.getAsLong() - checkpointNanos >= limits.intervalNanos) {
                checkpoint();
            }
            return Optional.of(reply);
        } finally {
            lock.unlock();
        }
    }

    private byte[] applyWhole(LogPosition at, ByteBuffer entry) {
        if (applying) {
            throw new IllegalStateException("an entry after " + last + " was applied only in part");
        }
        applying = true;
        try {
            var reply = machine.apply(at.term(), at.index(), entry.asReadOnlyBuffer());
            applying = false;
            return reply;
        } catch (UnsupportedLevelException e) {
            // Thrown before anything changes.
            applying = false;
            throw e;
        }
    }

    /** Applies the entries of the log up to an index that are not known to be committed; Ratis skips them later. */
    void applyAhead(RaftGroupMachine.History log, long lastIndex) throws IOException {
        exclusively(() -> {
            for (long index = last.index() + 1; index <= lastIndex; index++) {
                var entry = log.entry(index);
                if (entry.isPresent()) {
                    var _ = apply(
                            new LogPosition(entry.get().term(), index),
                            entry.get().bytes());
                    included = last;
                }
            }
        });
    }

    /** Records an entry that is not for the machine; false if the machine has a later one. */
    public boolean passed(LogPosition at) {
        lockState();
        try {
            if (at.index() <= included.index()) {
                return false;
            }
            last = at;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts to write a checkpoint in the background if anything was applied since the last one. Does nothing while
     * another node's checkpoint is being copied.
     */
    public void checkpoint() {
        lock.lock();
        try {
            if (isWritable() && !isHeld()) {
                checkpointer.write(last, machine.capture());
                bytesSinceCheckpoint = 0;
            }
            checkpointNanos = nanoTime.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    private boolean isWritable() {
        return !copying && !installing && !applying && last.index() >= 0;
    }

    private boolean isHeld() {
        if (machine.isWhole() || bytesSinceCheckpoint >= INCOMPLETE_FACTOR * limits.bytes) {
            return false;
        }
        checkpointer.hold("a partition's replica is offline, so its entries are kept: see takhin health");
        return true;
    }

    /**
     * Runs a step between two entries.
     *
     * @throws IOException if the step fails, or if another node's checkpoint is being copied
     */
    public void exclusively(RaftGroupMachine.Step step) throws IOException {
        lock.lock();
        try {
            if (copying) {
                throw new IOException("the leader's checkpoint is being copied");
            }
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /** Writes a checkpoint; it is on disk on return. Does nothing while another node's checkpoint is being copied. */
    public void checkpointNow() throws IOException {
        lock.lock();
        try {
            long before =
                    checkpointer.newest().map(newest -> newest.at().index()).orElse(-1L);
            if (isWritable() && last.index() > before && !isHeld()) {
                checkpointer.writeNow(last, machine.capture());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Replaces the state by the leader's newest checkpoint and the records that it refers to. The state survives a
     * power loss on return.
     *
     * @throws IOException if the checkpoint is not newer than this state, or can't be copied completely; what was
     *     copied is kept, and the next attempt resumes there
     */
    public LogPosition install(RaftGroupMachine.Source leader) throws IOException {
        var checkpoint = Checkpoint.read(leader.ask(machine.checkpointQuestion()));
        lockState();
        try {
            copying = true;
        } finally {
            lock.unlock();
        }
        try {
            return install(checkpoint, leader);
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

    private LogPosition install(Checkpoint checkpoint, RaftGroupMachine.Source leader) throws IOException {
        if (installing || checkpoint.at().index() > last.index()) {
            installing = true;
            long ageMs = System.currentTimeMillis() - checkpointer.newestMs();
            machine.install(checkpoint.at().index(), checkpoint.body(), leader, ageMs);
            installing = false;
            // The machine already has this state, even if its checkpoint could not be written.
            included = checkpoint.at();
            last = checkpoint.at();
            isUnwritten = true;
        } else if (!isUnwritten) {
            throw new IOException(
                    "the leader's checkpoint at " + checkpoint.at() + " is older than the state of this node, " + last);
        }
        checkpointer.writeNow(last, machine.capture());
        isUnwritten = false;
        return last;
    }
}
