package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.OfflineReplica;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's partition logs, shared by its data groups. The partitions of one topic belong to several groups, which
 * open and drop the topic at different times, but share its directory. It is deleted when the last group has dropped
 * the topic.
 *
 * <p>A log that fails goes offline without affecting the others. It is not used until {@link ReplicaRecovery} has
 * brought it up to date.
 */
public final class Replicas {

    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    private final ReplicaStore store;
    /** The groups that have each topic open. Its monitor also guards changes of the store, which are rare. */
    private final Map<TopicId, Set<Integer>> holders = new HashMap<>();
    /** The topics that each group has dropped but that its newest checkpoint may still include. */
    private final Map<Integer, Map<TopicId, TopicState>> dropped = new HashMap<>();
    /**
     * The newest data group that has taken each log. Partitions move only to newer groups, which have higher numbers.
     */
    private final ConcurrentMap<PartitionId, Integer> owners = new ConcurrentHashMap<>();
    /** Why a partition is offline. */
    private final ConcurrentMap<PartitionId, OfflineReplica> offline = new ConcurrentHashMap<>();
    /** Topics that the metadata log deletes, as found at startup. */
    private DeletedTopics deleted = DeletedTopics.NONE;
    /** Those of them that a data group still has: their logs are neither opened nor created. */
    private final Set<TopicId> ending = ConcurrentHashMap.newKeySet();

    private volatile BooleanSupplier replicated = () -> true;
    private volatile Consumer<PartitionId> changed = _ -> {};
    private volatile Predicate<TopicId> moves = _ -> false;
    /** How often a log failed. */
    private final AtomicLong failures = new AtomicLong();

    /** Limits what all copies from other nodes receive together. */
    private final BandwidthLimit copies;

    /** Uses a store that is not open yet. */
    public Replicas(ReplicaStore store) {
        this(store, () -> 0);
    }

    /**
     * The same with a limit on copies from other nodes.
     *
     * @param copiedBytesPerSecond 0 for none
     */
    public Replicas(ReplicaStore store, LongSupplier copiedBytesPerSecond) {
        this.copies = new BandwidthLimit(copiedBytesPerSecond, new CountDownLatch(1));
        this.store = store;
        store.onDamage(this::damaged);
    }

    /** Sets which topics' partitions can change their data group, so that a missing one need not be deleted. */
    public void movesIf(Predicate<TopicId> condition) {
        moves = condition;
    }

    /** Whether a partition without a log here may exist elsewhere. */
    boolean moves(PartitionId partition) {
        return moves.test(partition.topicId());
    }

    /** Makes a data group the only one that changes these logs, unless a newer one has taken them over. */
    void take(int group, Stream<PartitionId> partitions) {
        if (group > 0) {
            partitions.forEach(id -> owners.merge(id, group, Math::max));
        }
    }

    /**
     * Whether a data group changes a partition's log. On a node where the group lags, a newer one may already have
     * taken over the partition.
     */
    boolean owns(int group, PartitionId partition) {
        var owner = owners.get(partition);
        return owner == null || owner <= group;
    }

    /** The copies of one more data group. */
    ReplicaCopies copies() {
        return new ReplicaCopies(copies);
    }

    /** An operation on a log. */
    @FunctionalInterface
    interface Work {
        void on(ReplicaLog log) throws IOException;
    }

    /** Sets who is told when a log goes offline or online. The listener must not block. */
    public void onChange(Consumer<PartitionId> listener) {
        changed = listener;
    }

    /** Keeps the logs of these topics closed until {@link #endReplay}. Call it before {@link #open}. */
    public synchronized void expect(DeletedTopics topics) {
        deleted = topics;
    }

    /** Opens the logs of all groups' topics, which are then reverted to these images. */
    public synchronized void open(Collection<DataGroupImage> groups, LogStore.Progress progress) throws IOException {
        var newest = new HashMap<TopicId, DataGroupImage.Placed>();
        var endOffsets = new HashMap<PartitionId, Long>();
        for (var group : groups) {
            take(
                    group.group(),
                    group.partitions().filter(id -> !group.partition(id).released()));
            group.partitions().forEach(id -> {
                var state = group.partition(id);
                // The data group that a released partition has moved to knows its end.
                if (state.released()) {
                    endOffsets.putIfAbsent(id, state.endOffset());
                } else {
                    endOffsets.put(id, state.endOffset());
                }
            });
            for (var placed : group.topics()) {
                hold(placed.topic().id(), group.group());
                expectEnd(placed.topic().id(), placed.metadataIndex());
                newest.merge(placed.topic().id(), placed, (a, b) -> a.metadataIndex() >= b.metadataIndex() ? a : b);
            }
        }
        newest.keySet().removeAll(ending);
        store.openAll(newest.values().stream().map(DataGroupImage.Placed::topic).toList(), endOffsets, progress)
                .forEach(this::fail);
    }

    /** Notes that a data group has a topic, which it learnt of at an index of the metadata. */
    synchronized void expectEnd(TopicId topic, long metadataIndex) {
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
                topic.partitions().forEach(id -> fail(id, new IOException("its log was not opened at the start")));
                ending.remove(topic.id());
            }
        }
        store.removeStrays(holders.keySet());
    }

    /** Opens a group's partitions of a topic; open logs are not changed. */
    synchronized void place(int group, TopicState topic, List<PartitionId> partitions) {
        hold(topic.id(), group);
        if (ending.contains(topic.id())) {
            return;
        }
        var online = partitions.stream().filter(id -> !offline.containsKey(id)).toList();
        store.place(topic, online).forEach(this::fail);
    }

    /**
     * Drops a topic for a group. Its records stay on disk until a checkpoint without the topic is written, because a
     * restart from the previous one needs them.
     */
    synchronized void drop(int group, TopicState topic) {
        dropped.computeIfAbsent(group, _ -> new HashMap<>()).put(topic.id(), topic);
    }

    /** The dropped topics of a group that a checkpoint taken now no longer includes. */
    synchronized List<TopicState> deletable(int group) {
        return List.copyOf(dropped.getOrDefault(group, Map.of()).values());
    }

    /** Deletes the logs of a data group that this node leaves. Nothing applies its entries any more. */
    public synchronized void leave(DataGroupImage group) throws IOException {
        dropped.remove(group.group());
        for (var placed : group.topics()) {
            var topic = placed.topic();
            var groups = holders.getOrDefault(topic.id(), new HashSet<>());
            groups.remove(group.group());
            var partitions = group.partitionsOf(topic)
                    .filter(id -> owns(group.group(), id))
                    .toList();
            owners.keySet().removeAll(partitions);
            if (groups.isEmpty()) {
                holders.remove(topic.id());
                store.delete(topic);
            } else {
                store.remove(topic, partitions);
            }
            offline.keySet().removeAll(partitions);
        }
    }

    /** Deletes topics after a checkpoint of the group without them is on disk. */
    synchronized void delete(int group, List<TopicState> topics) throws IOException {
        for (var topic : topics) {
            var mine = dropped.getOrDefault(group, Map.of());
            var groups = holders.get(topic.id());
            if (mine.remove(topic.id()) != null && groups != null && groups.remove(group) && groups.isEmpty()) {
                holders.remove(topic.id());
                store.delete(topic);
                offline.keySet().removeIf(id -> id.topicId().equals(topic.id()));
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
            fail(partition, e);
        }
    }

    /** Takes a partition offline. */
    void fail(PartitionId partition, Exception cause) {
        failures.incrementAndGet();
        // Users must not remove records that other nodes have.
        boolean repairs = cause instanceof DamagedLogException && isReplicated();
        var failed = repairs
                ? new OfflineReplica(partition, OfflineCause.DAMAGED, ((DamagedLogException) cause).problem())
                : OfflineReplica.of(partition, cause);
        if (!failed.equals(offline.put(partition, failed))) {
            LOG.atError()
                    .addKeyValue("partition", partition)
                    .addKeyValue("reason", failed.reason())
                    .setCause(repairs ? null : cause)
                    .log("The partition's replica on this node is offline; recovery is retried every few seconds");
            changed.accept(partition);
        }
    }

    /**
     * Takes a damaged replica offline if other nodes have its records. Otherwise it continues to serve the undamaged
     * ones. Returns whether it is repaired.
     */
    public boolean damaged(PartitionId partition, IOException damage) {
        boolean repairs = isReplicated();
        if (repairs) {
            fail(partition, new DamagedLogException(damage.getMessage() + "; another node's copy replaces it", damage));
        }
        return repairs;
    }

    /** Whether a partition is offline because its log is damaged. */
    boolean isDamaged(PartitionId partition) {
        var failed = offline.get(partition);
        return failed != null && failed.cause() == OfflineCause.DAMAGED;
    }

    /** Whether other nodes have the same partitions. */
    boolean isReplicated() {
        return replicated.getAsBoolean();
    }

    /** Sets whether other nodes have the same partitions; true unless set. */
    public void replicatedIf(BooleanSupplier condition) {
        replicated = condition;
    }

    /** Reopens the log of an offline partition. */
    synchronized ReplicaLog reopen(TopicState topic, PartitionId partition) throws IOException {
        return store.reopen(topic, partition);
    }

    /** Puts a partition back online after its log has caught up with the group. */
    void recovered(PartitionId partition) {
        if (offline.remove(partition) != null) {
            LOG.atInfo()
                    .addKeyValue("partition", partition)
                    .log("The partition's replica on this node is online again");
            changed.accept(partition);
        }
    }

    /** Forgets the failures of logs that no data group on this node has any more. */
    public void retainOffline(Predicate<PartitionId> isHere) {
        offline.keySet().removeIf(isHere.negate());
    }

    /** The number of log failures since the start. */
    long failures() {
        return failures.get();
    }

    boolean noneOffline() {
        return offline.isEmpty() && ending.isEmpty();
    }

    /**
     * Whether a partition's replica on this node is offline, or has no log because its topic is about to be deleted.
     */
    boolean isOffline(PartitionId partition) {
        return offline.containsKey(partition) || isEnding(partition);
    }

    /** Whether a partition's topic is about to be deleted by the replay. */
    boolean isEnding(PartitionId partition) {
        return ending.contains(partition.topicId());
    }

    /** Why a partition's replica on this node is offline, if it is. Thread-safe. */
    public Optional<String> problem(PartitionId partition) {
        return Optional.ofNullable(offline.get(partition)).map(OfflineReplica::reason);
    }

    /** The partitions whose replica on this node is offline. Thread-safe. */
    public List<OfflineReplica> offline() {
        return List.copyOf(offline.values());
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

    /** The underlying store. */
    public ReplicaStore store() {
        return store;
    }

    private void hold(TopicId topic, int group) {
        dropped.getOrDefault(group, new HashMap<>()).remove(topic);
        holders.computeIfAbsent(topic, _ -> new HashSet<>()).add(group);
    }
}
