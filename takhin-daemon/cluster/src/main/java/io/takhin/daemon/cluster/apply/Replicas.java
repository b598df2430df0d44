package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The node's partition logs, shared by its data groups. The partitions of one topic belong to several groups, which
 * open and drop the topic at different times, but share its directory. It is deleted when the last group has dropped
 * the topic.
 *
 * <p>A log that fails becomes one of the {@link OfflineReplicas}, without affecting the others.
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

    private final ReplicaStore store;
    /** The groups that have each topic open. Its monitor also guards changes of the store, which are rare. */
    private final Map<TopicId, Set<Integer>> holders = new HashMap<>();
    /** The topics that each group has dropped but that its newest snapshot may still include. */
    private final Map<Integer, Map<TopicId, TopicState>> dropped = new HashMap<>();
    /** For each log that was handed over, the claim of the only data group that may change it. */
    private final ConcurrentMap<PartitionId, Claim> owners = new ConcurrentHashMap<>();

    /**
     * A data group's claim on a log. Two claims have the same generation only if a recovery has cancelled a handover to
     * the data group with the lower number.
     */
    private record Claim(int generation, int group) {

        static Claim of(DataGroupImage group, PartitionId partition) {
            return new Claim(group.generation(partition).number(), group.group());
        }

        boolean isAfter(Claim other) {
            return generation != other.generation ? generation > other.generation : group > other.group;
        }
    }

    private final OfflineReplicas offline = new OfflineReplicas();
    /** Topics that the metadata log deletes, as found at startup. */
    private DeletedTopics deleted = DeletedTopics.NONE;
    /**
     * The deleted topics that a data group still has until it replays their deletion. Their logs are neither opened nor
     * created.
     */
    private final Set<TopicId> ending = ConcurrentHashMap.newKeySet();

    private volatile Predicate<TopicId> moves = _ -> false;
    private volatile Predicate<PartitionId> lossAccepted = _ -> false;

    /** Limits the total bandwidth of all copies from other nodes. */
    private final BandwidthLimit copies;

    private final LongPredicate hasRoom;

    /** Uses a store that is not open yet. */
    public Replicas(ReplicaStore store) {
        this(store, () -> 0, _ -> true);
    }

    /**
     * Uses a store that is not open yet, and limits copies from other nodes.
     *
     * @param copiedBytesPerSecond 0 for no limit
     * @param hasRoom whether the disk has room for this many copied bytes
     */
    public Replicas(ReplicaStore store, LongSupplier copiedBytesPerSecond, LongPredicate hasRoom) {
        this.hasRoom = hasRoom;
        this.copies = new BandwidthLimit(copiedBytesPerSecond, new CountDownLatch(1));
        this.store = store;
        store.onDamage(offline::damaged);
    }

    /**
     * Sets the test for whether a topic's partitions can move to another data group. If so, a partition without a log
     * here may exist elsewhere, and does not count as deleted.
     */
    public void setMovableTest(Predicate<TopicId> condition) {
        moves = condition;
    }

    /** Whether a partition without a log here may exist elsewhere. */
    boolean moves(PartitionId partition) {
        return moves.test(partition.topicId());
    }

    /** Sets the test for whether a partition must continue with this node's records, even if some are missing. */
    public void lossAcceptedIf(Predicate<PartitionId> condition) {
        lossAccepted = condition;
    }

    boolean isLossAccepted(PartitionId partition) {
        return lossAccepted.test(partition);
    }

    /**
     * Makes a data group the only writer of these partitions' logs, unless a data group with a later generation has
     * claimed them.
     */
    void take(DataGroupImage group, Stream<PartitionId> partitions) {
        partitions.forEach(id -> {
            var claim = Claim.of(group, id);
            if (claim.generation > 0) {
                owners.merge(id, claim, (known, _) -> known.isAfter(claim) ? known : claim);
            }
        });
    }

    /**
     * Whether a data group has the newest generation of a partition on this node. If its replica lags, another data
     * group may already have taken over the partition.
     */
    private boolean holds(DataGroupImage group, PartitionId partition) {
        var owner = owners.get(partition);
        return owner == null || !owner.isAfter(Claim.of(group, partition));
    }

    /**
     * Returns the partitions of a lagging data group whose logs a later data group has taken over, but has not yet
     * filled up to the end offsets in {@code group}.
     */
    Stream<PartitionId> behind(DataGroupImage group) {
        return owners.keySet().stream()
                .filter(id -> group.has(id)
                        && !holds(group, id)
                        && !group.partition(id).released())
                .filter(id -> online(id).map(ReplicaLog::endOffset).orElse(0L)
                        < group.partition(id).endOffset());
    }

    /**
     * Runs a step unless another data group has taken over the partition. No takeover can happen while the step runs.
     */
    void unlessTakenOver(DataGroupImage group, PartitionId partition, Runnable step) {
        owners.compute(partition, (_, owner) -> {
            if (owner == null || (group.has(partition) ? holds(group, partition) : owner.group == group.group())) {
                step.run();
            }
            return owner;
        });
    }

    /** Whether a data group writes a partition's log, given its image, in which it may have released the partition. */
    boolean owns(DataGroupImage group, PartitionId partition) {
        return !group.partition(partition).released() && holds(group, partition);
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

    /** Keeps the logs of these topics closed until {@link #endReplay}. Call it before {@link #open}. */
    public synchronized void expect(DeletedTopics topics) {
        deleted = topics;
    }

    /**
     * Opens the logs of all groups' topics. Each log is then reverted to the image of the newest group that has it. A
     * log that ends earlier is damaged, unless it is incomplete, or released and so left to a newer group.
     *
     * @param incomplete the {@link DataSnapshot#incomplete} partitions of each data group's snapshot, by its number
     */
    public synchronized void open(
            Collection<DataGroupImage> groups, Map<Integer, Set<PartitionId>> incomplete, LogStore.Progress progress)
            throws IOException {
        var mayBeShort = new LinkedHashMap<PartitionId, OffsetRange>();
        var newest = new HashMap<TopicId, DataGroupImage.Placed>();
        var offsets = new HashMap<PartitionId, OffsetRange>();
        // A data group also claims the partitions that it has released. Otherwise an older snapshot of the previous
        // owner would truncate the log, and nothing would write those records again.
        groups.forEach(group -> take(group, group.partitions()));
        for (var group : groups) {
            var lacking = incomplete.getOrDefault(group.group(), Set.of());
            group.partitions().filter(id -> holds(group, id)).forEach(id -> {
                var state = group.partition(id);
                (state.released() || lacking.contains(id) ? mayBeShort : offsets).put(id, state.offsets());
            });
            for (var placed : group.topics()) {
                hold(placed.topic().id(), group.group());
                markIfDeleted(placed.topic().id(), placed.metadataIndex());
                newest.merge(placed.topic().id(), placed, BinaryOperator.maxBy(BY_PARTITIONS_AND_AGE));
            }
        }
        newest.keySet().removeAll(ending);
        store.openAll(newest.values().stream().map(DataGroupImage.Placed::topic).toList(), offsets, progress)
                .forEach(offline::fail);
        mayBeShort.forEach((id, expected) -> {
            var placed = newest.get(id.topicId());
            try {
                if (placed != null) {
                    var _ = store.reopen(placed.topic(), id, expected);
                }
            } catch (IOException | RuntimeException e) {
                offline.fail(id, e);
            }
        });
        // Each log gets the configs of its owner. Another data group may have configs that were reverted before the
        // owner learned of them.
        for (var group : groups) {
            for (var placed : group.topics()) {
                store.configure(
                        placed.topic(),
                        group.partitionsOf(placed.topic())
                                .filter(id -> holds(group, id))
                                .toList());
            }
        }
    }

    /**
     * Marks a topic as ending if it has been deleted. {@code metadataIndex} is the index at which a data group learned
     * of the topic.
     */
    synchronized void markIfDeleted(TopicId topic, long metadataIndex) {
        if (deleted.has(topic, metadataIndex)) {
            ending.add(topic);
        }
    }

    /**
     * Ends the replay after the node has caught up. If a topic is not deleted after all, its partitions are offline
     * until their logs are copied from the leader. Logs on disk without a topic are moved away.
     *
     * @param topics the groups' topics
     * @param isLive whether the metadata has a topic
     */
    public synchronized void endReplay(Collection<TopicState> topics, Predicate<TopicId> isLive) throws IOException {
        deleted = DeletedTopics.NONE;
        for (var topic : topics) {
            if (isLive.test(topic.id()) && ending.contains(topic.id())) {
                topic.partitions()
                        .forEach(id -> offline.fail(id, new IOException("its log was not opened at the start")));
                ending.remove(topic.id());
            }
        }
        store.removeStrays(holders.keySet());
    }

    /** Opens a group's partitions of a topic. Each log has the configs of the group that owns it, online or not. */
    synchronized void place(DataGroupImage group, TopicState topic, List<PartitionId> partitions) {
        hold(topic.id(), group.group());
        var own = partitions.stream().filter(id -> holds(group, id)).toList();
        store.configure(topic, own);
        if (ending.contains(topic.id())) {
            return;
        }
        var online = own.stream().filter(id -> !offline.contains(id)).toList();
        store.place(topic, online).forEach(offline::fail);
    }

    /**
     * Drops a topic for a group. Its records stay on disk until a snapshot without the topic is written, because a
     * restart from the previous one needs them.
     */
    synchronized void drop(int group, TopicState topic) {
        dropped.computeIfAbsent(group, _ -> new HashMap<>()).put(topic.id(), topic);
    }

    /** The dropped topics of a group that a snapshot taken now no longer includes. */
    synchronized List<TopicState> deletable(int group) {
        return List.copyOf(dropped.getOrDefault(group, Map.of()).values());
    }

    /**
     * Deletes the logs of a data group that this node leaves. Nothing applies its entries any more.
     *
     * @param needed whether another data group on this node needs the log of a partition that it has not taken over
     *     yet, or has handed over after its newest snapshot
     */
    public synchronized void leave(DataGroupImage group, Predicate<PartitionId> needed) throws IOException {
        delete(group.group(), deletable(group.group()));
        dropped.remove(group.group());

        for (var placed : group.topics()) {
            var topic = placed.topic();
            var groups = holders.getOrDefault(topic.id(), new HashSet<>());
            groups.remove(group.group());
            var partitions = group.partitionsOf(topic)
                    .filter(id -> holds(group, id) && !needed.test(id))
                    .toList();
            // The claims remain while another data group has the topic, because an older, lagging data group must not
            // write to the deleted logs.
            if (groups.isEmpty() && topic.partitions().noneMatch(needed)) {
                topic.partitions().forEach(owners::remove);
                holders.remove(topic.id());
                // The logs are removed explicitly even if the metadata lacks the topic, since a recovery may have lost
                // its creation.
                store.remove(topic, topic.partitions().toList());
                store.remove(topic, store.stored(topic));
                if (store.stored(topic).isEmpty()) {
                    store.delete(topic);
                }
            } else {
                store.remove(topic, partitions);
            }
            offline.forget(partitions);
        }
    }

    /** Deletes logs that no data group on this node has. */
    public synchronized void remove(TopicState topic, List<PartitionId> partitions) throws IOException {
        partitions.forEach(owners::remove);
        store.remove(topic, partitions);
        offline.forget(partitions);
    }

    /** Deletes topics after a snapshot of the group without them is on disk. */
    synchronized void delete(int group, List<TopicState> topics) throws IOException {
        for (var topic : topics) {
            // The node may have left the group while the snapshot was being written.
            var mine = dropped.getOrDefault(group, new HashMap<>());
            var groups = holders.get(topic.id());
            if (mine.remove(topic.id()) != null && groups != null && groups.remove(group) && groups.isEmpty()) {
                holders.remove(topic.id());
                store.delete(topic);
                offline.retain(id -> !id.topicId().equals(topic.id()));
                topic.partitions().forEach(owners::remove);
                ending.remove(topic.id());
            }
        }
    }

    /**
     * Runs an operation on a partition's log; if it fails, the partition goes offline. Does nothing for an offline
     * partition.
     */
    void run(PartitionId partition, Work work) {
        if (isOffline(partition)) {
            return;
        }
        try {
            work.on(log(partition));
        } catch (IOException | RuntimeException e) {
            offline.fail(partition, e);
        }
    }

    /** Reopens the log of an offline partition. */
    synchronized ReplicaLog reopen(TopicState topic, PartitionId partition, PartitionState state) throws IOException {
        return store.reopen(topic, partition, state.offsets());
    }

    /** Whether every partition of this node has a log that is online. Thread-safe. */
    public boolean noneOffline() {
        return offline.isEmpty() && ending.isEmpty();
    }

    /**
     * Whether a partition's replica on this node is offline, or has no log because its topic is about to be deleted.
     */
    boolean isOffline(PartitionId partition) {
        return offline.contains(partition) || isEnding(partition);
    }

    /** Whether a partition's topic is about to be deleted by the replay. */
    boolean isEnding(PartitionId partition) {
        return ending.contains(partition.topicId());
    }

    /** The log of a partition if its group has opened it and it is online. Thread-safe. */
    public Optional<ReplicaLog> online(PartitionId partition) {
        return isOffline(partition) ? Optional.empty() : store.replica(partition);
    }

    /**
     * The log of a partition that its group has open.
     *
     * @throws IllegalStateException if it is not open
     */
    public ReplicaLog log(PartitionId partition) {
        return store.replica(partition)
                .orElseThrow(() -> new IllegalStateException("no log for the open partition " + partition));
    }

    /** The known damage of a partition's log, online or not. Thread-safe. */
    Optional<String> damage(PartitionId partition) {
        return store.replica(partition).flatMap(ReplicaLog::damage);
    }

    /** Whether this node has a replica of a partition that is offline, or is known to be damaged. Thread-safe. */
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

    private void hold(TopicId topic, int group) {
        dropped.getOrDefault(group, new HashMap<>()).remove(topic);
        holders.computeIfAbsent(topic, _ -> new HashSet<>()).add(group);
    }
}
