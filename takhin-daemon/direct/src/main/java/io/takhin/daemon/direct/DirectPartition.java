package io.takhin.daemon.direct;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A served partition: its log and the listeners for appends. Only its {@link AppendWorker} changes the log.
 *
 * <pre>
 * serving → suspended            the disk was full: appends are rejected
 * suspended → serving            the disk has space again, and the log is recovered
 * serving, suspended → failed    another I/O error: appends are rejected until the next start
 * any → deleted                  the topic was deleted
 * </pre>
 *
 * <p>Damage is none of these states: the store reports it, and the log serves what is intact. Appends are rejected
 * during a salvage.
 */
final class DirectPartition {

    private static final Logger LOG = LoggerFactory.getLogger(DirectPartition.class);

    private final TopicState topic;
    private final ReplicaLog log;
    private final Set<DirectPartition> allSuspended;
    private final Map<Object, Runnable> signals = new ConcurrentHashMap<>();
    private final AtomicBoolean dirty = new AtomicBoolean();
    private final AtomicBoolean readFailed = new AtomicBoolean();
    private final AtomicReference<@Nullable Rejection> refusal = new AtomicReference<>();
    private final AtomicReference<@Nullable Rejection> suspension = new AtomicReference<>();
    private final AtomicBoolean salvaging = new AtomicBoolean();
    private volatile boolean deleted;

    /** This partition is an element of {@code allSuspended}, a concurrent set, for as long as it is suspended. */
    DirectPartition(TopicState topic, ReplicaLog log, Set<DirectPartition> allSuspended) {
        this.allSuspended = allSuspended;
        this.topic = topic;
        this.log = log;
    }

    PartitionId id() {
        return log.id();
    }

    /** The topic as it was when this partition was added or opened. */
    TopicState topic() {
        return topic;
    }

    ReplicaLog log() {
        return log;
    }

    boolean deleted() {
        return deleted;
    }

    /** Why appends are rejected; empty if they are accepted. */
    Optional<Rejection> refusal() {
        var permanent = refusal.get();
        if (permanent == null && salvaging.get()) {
            return Optional.of(new Rejection(
                    Rejection.Reason.STORAGE_FAILED, "partition " + id() + " is being recovered; try again"));
        }
        return Optional.ofNullable(permanent != null ? permanent : suspension.get());
    }

    /** Suspends the partition if a full disk has caused an error; false for any other error. */
    boolean suspendIfFull(IOException e) {
        if (OfflineCause.of(e) != OfflineCause.DISK_FULL) {
            return false;
        }
        var rejection = new Rejection(
                Rejection.Reason.STORAGE_FULL,
                "the disk is full; partition " + id() + " continues when space has been freed");
        if (suspension.compareAndSet(null, rejection)) {
            allSuspended.add(this);
            LOG.atWarn()
                    .addKeyValue("partition", id())
                    .addKeyValue("problem", e.getMessage())
                    .log("The disk is full; the partition continues when space has been freed");
        }
        return true;
    }

    /** Whether the log has to be recovered once the disk has space. */
    boolean suspended() {
        return suspension.get() != null && !hasEnded() && !salvaging.get();
    }

    /** Whether the partition has failed or was deleted. */
    boolean hasEnded() {
        return refusal.get() != null;
    }

    /** Accepts appends again, after the log has been recovered. */
    void resume() {
        allSuspended.remove(this);
        suspension.set(null);
        LOG.atInfo().addKeyValue("partition", id()).log("The partition continues after a full disk");
    }

    /** Rejects changes until {@link #endSalvage}; false if another salvage is in progress. */
    boolean beginSalvage() {
        return salvaging.compareAndSet(false, true);
    }

    void endSalvage() {
        salvaging.set(false);
        signal();
    }

    /** Whether an error leaves the log usable: it is damage, or a recovery has closed the log during the operation. */
    static boolean survives(IOException e) {
        return e instanceof DamagedLogException || e instanceof ClosedChannelException;
    }

    /** Marks the partition as failed after a write error; returns true for the first error. */
    boolean fail(String message) {
        return refusal.compareAndSet(
                null,
                new Rejection(Rejection.Reason.STORAGE_FAILED, message + "; check the disk and restart the node"));
    }

    /** Records a read error; returns true for the first error. */
    boolean failRead() {
        return readFailed.compareAndSet(false, true);
    }

    void markDeleted() {
        deleted = true;
        refusal.set(new Rejection(Rejection.Reason.UNKNOWN_TOPIC, "topic of " + id() + " was deleted"));
        signal();
    }

    /** Marks the log as needing a flush; returns true if it was not marked before. */
    boolean markDirty() {
        return dirty.compareAndSet(false, true);
    }

    /** Clears the mark before a flush, so that later appends cause another flush. */
    void markClean() {
        dirty.set(false);
    }

    Subscription onAppend(Runnable signal) {
        var subscription = new Object();
        signals.put(subscription, signal);
        return () -> signals.remove(subscription);
    }

    void signal() {
        signals.values().forEach(Runnable::run);
    }
}
