package io.takhin.daemon.direct;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.ReplicaLog;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A served partition: its log and the listeners for appends. Only its {@link AppendWorker} changes the log.
 *
 * <pre>
 * serving → failed    a sync has failed, or a write that can't be retried: changes are rejected until the next start
 * any → deleted       the topic was deleted
 * </pre>
 *
 * <p>Damage that a read finds is neither of these states: the store reports it, and the log serves what is intact.
 */
final class DirectPartition {

    private final TopicState topic;
    private final ReplicaLog log;
    private final Map<Object, Runnable> signals = new ConcurrentHashMap<>();
    private final AtomicBoolean dirty = new AtomicBoolean();
    private final AtomicBoolean readFailed = new AtomicBoolean();
    private final AtomicReference<@Nullable Rejection> refusal = new AtomicReference<>();
    private volatile boolean deleted;

    DirectPartition(TopicState topic, ReplicaLog log) {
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
        return Optional.ofNullable(refusal.get());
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
