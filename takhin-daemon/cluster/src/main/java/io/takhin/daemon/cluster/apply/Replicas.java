package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogClaims.Basis;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogClaims.Listing;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogFate.Finding;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's partition logs, shared by its data groups. A data group <em>settles</em> a log before it uses it: the
 * store then carries out the {@link LogFate} for the group's claim, and the log's manifest names its owner. Only that
 * owner writes the log. A log that no data group claims any more is settled by {@link #sweep}. A log that fails, or
 * lacks records, becomes one of the {@link OfflineReplicas}, without affecting the others. Thread-safe.
 */
public final class Replicas {

    /**
     * Orders the states of a topic by their number of partitions, then by metadata index. After a recovery of the
     * metadata, an older state of a topic can have partitions that the newest state lacks.
     */
    private static final Comparator<DataGroupImage.Placed> BY_PARTITIONS_AND_AGE =
            Comparator.<DataGroupImage.Placed>comparingInt(
                            placed -> placed.topic().partitionCount())
                    .thenComparingLong(DataGroupImage.Placed::metadataIndex);

    private static final int LOCKS = 256;

    private final ReplicaStore store;
    private final int nodeId;
    private final NodeClaims claims;
    private final OfflineReplicas offline = new OfflineReplicas();

    /**
     * The lock of a partition is held while its log is written or settled, so no write overlaps a change of the owner.
     */
    private final List<ReentrantLock> locks =
            Stream.generate(ReentrantLock::new).limit(LOCKS).toList();

    /**
     * The logs that may have no claim any more. The value is the recovery epoch in which a data group last knew the
     * topic; -1 for a log of an earlier process.
     */
    private final Map<PartitionId, Integer> givenUp = new ConcurrentHashMap<>();

    private volatile Listings listings = Listings.UNKNOWN;

    private volatile Predicate<PartitionId> lossAccepted = _ -> false;

    /** Limits the total bandwidth of all copies from other nodes. */
    private final BandwidthLimit copies;

    private final LongPredicate hasRoom;

    /**
     * Uses a store that is not open yet, and limits copies from other nodes.
     *
     * @param copiedBytesPerSecond 0 for no limit
     * @param hasRoom whether the disk has room for this many copied bytes
     */
    public Replicas(
            ReplicaStore store,
            String clusterId,
            int nodeId,
            LongSupplier copiedBytesPerSecond,
            LongPredicate hasRoom) {
        this.store = store;
        this.nodeId = nodeId;
        this.claims = new NodeClaims(clusterId);
        this.copies = new BandwidthLimit(copiedBytesPerSecond, new CountDownLatch(1));
        this.hasRoom = hasRoom;
        store.onDamage(offline::damaged);
    }

    /** Sets the source of what the metadata says. Until then, no log is deleted. */
    public void follow(Listings source) {
        listings = source;
    }

    /** Whether a partition without a log here may exist elsewhere. */
    boolean moves(PartitionId partition) {
        return listings.listing(partition) != Listing.UNKNOWN;
    }

    /** Sets the test for whether a partition must continue with this node's records, even if some are missing. */
    public void lossAcceptedIf(Predicate<PartitionId> condition) {
        lossAccepted = condition;
    }

    boolean isLossAccepted(PartitionId partition) {
        return lossAccepted.test(partition);
    }

    NodeClaims claims() {
        return claims;
    }

    /** The basis of the claims of an adoption on this node. */
    Basis basis(LogEffect.Adopt adopt) {
        return Objects.equals(adopt.survivor(), nodeId) ? Basis.CONTINUED : Basis.REPLICATED;
    }

    /** Creates the accounting of copies for another data group, within this node's bandwidth limit. */
    ReplicaCopies copies() {
        return new ReplicaCopies(copies, hasRoom);
    }

    /** An operation on a log. */
    @FunctionalInterface
    interface Work {
        void on(ReplicaLog log) throws IOException;
    }

    /** Opens the logs of all data groups, which must have loaded their snapshots. */
    public void open(LogStore.Progress progress) throws IOException {
        var groups = claims.images();
        var topics = new HashMap<TopicId, DataGroupImage.Placed>();
        var newest = new HashMap<PartitionId, Claim>();
        for (var group : groups) {
            for (var placed : group.topics()) {
                topics.merge(placed.topic().id(), placed, BinaryOperator.maxBy(BY_PARTITIONS_AND_AGE));
            }
            group.partitions()
                    .filter(id -> claims.isNewest(group, id))
                    .forEach(id -> newest.put(id, claims.of(group, id, Basis.SYNCED)));
        }

        store.openAll(topics.values().stream().map(DataGroupImage.Placed::topic).toList(), newest, progress)
                .forEach(offline::fail);
        // The newest claim comes first: an earlier one must not cut the records of a later one that has no manifest
        // yet.
        for (boolean isNewest : List.of(true, false)) {
            for (var group : groups) {
                var partitions = group.partitions()
                        .filter(id -> !isSettled(group, id, newest.get(id)))
                        .filter(id -> claims.isNewest(group, id) == isNewest)
                        .toList();
                store.forEach(partitions, id -> settle(group, id, Basis.SYNCED));
            }
        }
        groups.forEach(group -> group.topics().stream()
                .filter(placed -> !placed.equals(topics.get(placed.topic().id())))
                .forEach(placed -> configure(group, placed.topic())));
    }

    /** Whether {@link ReplicaStore#openAll} has left nothing to do for a data group's log, given the newest claim. */
    private boolean isSettled(DataGroupImage group, PartitionId id, @Nullable Claim newest) {
        return newest != null
                && newest.owner().group() == group.group()
                && newest.offsets().endOffset() > 0
                && group.partition(id).lost().equals(LostOffsets.NONE)
                && store.replica(id)
                        .filter(log -> log.owner().equals(newest.owner())
                                && log.endOffset() == newest.offsets().endOffset())
                        .isPresent();
    }

    /** Sweeps the logs that an earlier process has left too, from now on. Call it when the node has caught up. */
    public void sweepLeftovers() throws IOException {
        store.leftovers().forEach(id -> givenUp.putIfAbsent(id, -1));
        sweep();
    }

    /** Gives a data group's configs of a topic to the logs that no later data group has taken over, online or not. */
    void configure(DataGroupImage group, TopicState topic) {
        store.place(
                        topic,
                        group.partitionsOf(topic).filter(id -> holds(group, id)).toList())
                .forEach(offline::fail);
    }

    /** Settles an online log for a data group's state. It goes offline if it lacks records, or has discarded ones. */
    void settle(DataGroupImage group, PartitionId id, Basis basis) {
        var _ = orOffline(id, () -> {
            if (settleForCopy(group, id, basis)) {
                throw new LaggingLogException(
                        log(id).endOffset(), group.partition(id).endOffset());
            }
            return write(group, id, log -> LogEffects.refuseLost(log, group.partition(id)));
        });
    }

    /** Like {@link #settle}, but a log that lacks records stays online. Returns whether the caller has to copy them. */
    boolean settleForCopy(DataGroupImage group, PartitionId id, Basis basis) {
        return orOffline(id, () -> {
            var fate = store.settle(group.topic(id.topicId()).orElseThrow().topic(), id, claims.of(group, id, basis));
            if (fate.finding() == Finding.SUPERSEDED && !group.partition(id).released() && claims.isNewest(group, id)) {
                throw new LaggingLogException(fate.owner());
            }
            return fate.action() == LogFate.Action.COPY;
        });
    }

    /**
     * Runs an operation on a log if the log is online and the data group is its owner, and returns whether it has run.
     */
    boolean write(DataGroupImage group, PartitionId id, Work work) throws IOException {
        return locked(id, () -> {
            var log = online(id)
                    .filter(found ->
                            found.owner().is(group.group(), group.generation(id).number()));
            if (log.isEmpty() || group.partition(id).released()) {
                return false;
            }
            work.on(log.get());
            return true;
        });
    }

    /** Applies an effect of an entry; {@code group} is the state after that entry. */
    void apply(DataGroupImage group, LogEffect.OnPartition effect) {
        var id = effect.partition();
        if (!orOffline(id, () -> write(group, id, log -> LogEffects.run(log, effect)))) {
            // The group's next snapshot names records that the log may lack, so the manifest has to show why.
            settle(group, id, Basis.REPLICATED);
        }
    }

    /** Makes the next flush store that a log lacks records, if it is still offline. */
    void markIncomplete(PartitionId id) {
        try {
            var _ = locked(id, () -> {
                if (isOffline(id)) {
                    store.markIncomplete(id);
                }
                return true;
            });
        } catch (IOException | RuntimeException e) {
            // The log is damaged or can't be written. The next start reports that too.
        }
    }

    /** A step for one log; its result has the meaning that the caller gives it. */
    @FunctionalInterface
    interface Step {
        boolean run() throws IOException;
    }

    /** Runs a step while no other thread writes or settles a partition's log. */
    boolean locked(PartitionId id, Step step) throws IOException {
        var lock = locks.get(Math.floorMod(id.hashCode(), LOCKS));
        lock.lock();
        try {
            return step.run();
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #locked} for an online log, which goes offline if the step fails. False for an offline log. */
    private boolean orOffline(PartitionId id, Step step) {
        var lock = locks.get(Math.floorMod(id.hashCode(), LOCKS));
        lock.lock();
        try {
            return !isOffline(id) && step.run();
        } catch (IOException | RuntimeException e) {
            offline.fail(id, e);
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Whether no later generation has claimed a partition of a data group on this node, or is named by its log. */
    private boolean holds(DataGroupImage group, PartitionId id) {
        return claims.isNewest(group, id)
                && store.replica(id)
                        .filter(log -> group.has(id)
                                && log.owner()
                                        .supersedes(claims.of(group, id, Basis.REPLICATED)
                                                .owner()))
                        .isEmpty();
    }

    /**
     * Whether a data group is responsible for a partition's log, given its image, in which it may have released the
     * partition.
     */
    boolean owns(DataGroupImage group, PartitionId id) {
        return !group.partition(id).released() && holds(group, id);
    }

    /**
     * Notes partitions that a data group no longer has; {@code metadataIndex} is that of its last word about their
     * topic.
     */
    void giveUp(Stream<PartitionId> partitions, long metadataIndex) {
        partitions.forEach(id -> givenUp.merge(id, MetadataIndex.epoch(metadataIndex), Math::max));
    }

    /** Ends the claims of a data group that this node leaves. Nothing applies its entries any more. */
    public void leave(DataGroupImage group) {
        claims.remove(group.group());
        group.topics().forEach(placed -> giveUp(group.partitionsOf(placed.topic()), placed.metadataIndex()));
    }

    /**
     * Settles the logs that no data group claims any more. Blocks on the disk.
     *
     * @throws IOException the last failure, after all logs were tried; the next call tries those that have failed again
     */
    public void sweep() throws IOException {
        IOException failure = null;
        for (var id : List.copyOf(givenUp.keySet())) {
            // Removed before the claims are read: a data group that still has the partition adds it when it gives it
            // up.
            var knownIn = givenUp.remove(id);
            if (knownIn == null) {
                continue;
            }
            try {
                if (locked(id, () -> claims.isApplied(id) || (!claims.isSaved(id) && settleUnclaimed(id, knownIn)))) {
                    continue;
                }
            } catch (IOException e) {
                failure = e;
            }
            givenUp.merge(id, knownIn, Math::max);
        }
        offline.retain(claims::isApplied);
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns whether the log needs no further sweep. */
    private boolean settleUnclaimed(PartitionId id, int knownIn) throws IOException {
        var listing = listings.listing(id);
        int epoch = listings.epoch();
        boolean isDeleted = listing == Listing.UNKNOWN && knownIn >= epoch;
        var fate = store.settle(id, claims.none(isDeleted ? Listing.DELETED : listing, epoch, listings.history(id)));
        return fate.action() == LogFate.Action.DELETE || fate.finding() == Finding.ORPHAN;
    }

    /** Whether every partition of this node has a log that is online. */
    public boolean noneOffline() {
        return offline.isEmpty();
    }

    /** Whether a partition's replica on this node is offline. */
    boolean isOffline(PartitionId partition) {
        return offline.contains(partition);
    }

    /** The log of a partition if its group has opened it and it is online. */
    public Optional<ReplicaLog> online(PartitionId partition) {
        return isOffline(partition) ? Optional.empty() : store.replica(partition);
    }

    /**
     * The log of a partition that its group has open.
     *
     * @throws IllegalStateException if it is not open
     */
    ReplicaLog log(PartitionId partition) {
        return store.replica(partition)
                .orElseThrow(() -> new IllegalStateException("no log for the open partition " + partition));
    }

    /** The known damage of a partition's log, online or not. */
    Optional<String> damage(PartitionId partition) {
        return store.replica(partition).flatMap(ReplicaLog::damage);
    }

    /** Whether this node has a replica of a partition that is offline, or is known to be damaged. */
    public boolean isDamaged(PartitionId partition) {
        return offline.contains(partition) || damage(partition).isPresent();
    }

    /** The logs that have failed. */
    public OfflineReplicas offline() {
        return offline;
    }

    /** The underlying store. */
    public ReplicaStore store() {
        return store;
    }
}
