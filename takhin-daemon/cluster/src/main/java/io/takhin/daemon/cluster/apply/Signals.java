package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Listeners for changes that this node learns of. Thread-safe. */
public final class Signals {

    /**
     * How long the cluster must be unchanged to count as at rest. It is longer than the time for which a node must have
     * been reachable before it gets replicas or leadership.
     */
    public static final Duration REST_AFTER = Duration.ofSeconds(20);

    private final ConcurrentMap<PartitionId, Map<Object, Runnable>> listeners = new ConcurrentHashMap<>();
    private final List<Consumer<PartitionId>> leadership = new CopyOnWriteArrayList<>();
    private final List<Runnable> cluster = new CopyOnWriteArrayList<>();

    private final NodeTime time;
    private volatile long unsettledNanos;

    /** Signals whose waits use the system's clock. */
    public Signals() {
        this(NodeTime.SYSTEM);
    }

    /** Signals whose waits use this clock. */
    public Signals(NodeTime time) {
        this.time = time;
        this.unsettledNanos = time.nanoTime();
    }

    /** Registers a listener for a partition. */
    public Subscription subscribe(PartitionId partition, Runnable signal) {
        // Registering the same runnable twice gives two registrations.
        var registration = new Object();
        // Atomic, because the map is removed together with its last listener.
        listeners.compute(partition, (_, all) -> {
            Map<Object, Runnable> others = all == null ? new ConcurrentHashMap<>() : all;
            others.put(registration, signal);
            return others;
        });
        return () -> listeners.computeIfPresent(partition, (_, all) -> {
            all.remove(registration);
            return all.isEmpty() ? null : all;
        });
    }

    /** Registers a listener for the leadership of all partitions. */
    public Subscription onLeadership(Consumer<PartitionId> listener) {
        leadership.add(listener);
        return () -> leadership.remove(listener);
    }

    /** To be called after a partition may have gained or lost its leader on this node. Calls the listeners. */
    public void leadershipChanged(PartitionId partition) {
        leadership.forEach(listener -> listener.accept(partition));
    }

    /** Registers a listener for the leaders and members of the cluster, and for whether this node is ready. */
    public Subscription onCluster(Runnable listener) {
        cluster.add(listener);
        return () -> cluster.remove(listener);
    }

    /** Waits for a result that depends on the cluster, see {@link Subscription#await}. */
    public <T> Optional<T> await(Supplier<Optional<T>> result, long deadlineNanos) {
        return Subscription.await(this::onCluster, result, deadlineNanos, time);
    }

    /** Waits until a condition that depends on the cluster holds. Returns false if it does not by the deadline. */
    public boolean awaitUntil(BooleanSupplier condition, long deadlineNanos) {
        return await(() -> Optional.of(true).filter(_ -> condition.getAsBoolean()), deadlineNanos)
                .isPresent();
    }

    /**
     * Calls the cluster listeners. To be called after the leaders, the members or this node's readiness may have
     * changed.
     */
    public void clusterChanged() {
        unsettled();
        clusterPolled();
    }

    /** Calls the cluster listeners after a poll that has shown only progress, such as new commit indexes. */
    public void clusterPolled() {
        cluster.forEach(Runnable::run);
    }

    /**
     * Keeps the cluster from counting as at rest. To be called repeatedly while something in the cluster is wrong or in
     * progress.
     */
    public void unsettled() {
        unsettledNanos = time.nanoTime();
    }

    /**
     * Whether the cluster has neither changed nor been unsettled for {@link #REST_AFTER}, so that background tasks have
     * nothing to react to. Records may be written and read meanwhile.
     */
    public boolean isAtRest() {
        return time.nanoTime() - unsettledNanos >= REST_AFTER.toNanos();
    }

    /** Calls the listeners of some partitions, on this thread. */
    public void fireAll(Predicate<PartitionId> partitions) {
        listeners.keySet().stream().filter(partitions).forEach(this::fire);
    }

    /** Calls the listeners of a partition, on this thread. */
    public void fire(PartitionId partition) {
        listeners.getOrDefault(partition, Map.of()).values().forEach(Runnable::run);
    }
}
