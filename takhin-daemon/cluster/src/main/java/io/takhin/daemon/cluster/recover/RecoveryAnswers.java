package io.takhin.daemon.cluster.recover;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.apply.RecoveryQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.placement.SurvivingLogs;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerNotReadyException;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of a recovery on this node, which needs no leader for them. Blocks the caller; thread-safe. */
public final class RecoveryAnswers {

    /** The answer to {@link RecoveryQuery.Partitions}. */
    record Partitions(List<NodeSurvey.Replica> partitions) {}

    /** The answer to {@link RecoveryQuery.EndOffsets}, in the order of the request. */
    record EndOffsets(List<Long> offsets) {}

    /** The answer to {@link RecoveryQuery.Copies}, in the order of the request. */
    record Copies(List<List<String>> directories) {}

    /** The answer to {@link RecoveryQuery.Switch}. */
    record Switched() {}

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryAnswers.class);

    private static final Duration POLLS_KEPT = Duration.ofSeconds(30);
    private static final int POLLERS_MAX = 256;
    private static final int DIRECTORIES_MAX = 3;

    private final RaftGroups groups;
    private final PeerRegistry registry;
    private final LostEntries lostEntries;
    private final Supplier<NodeCondition> condition;
    private final FaultHandler faults;
    private volatile boolean restarting;

    /** When each node last requested this node's status. */
    private final Map<RaftMember, Long> polledNanos = new ConcurrentHashMap<>();

    /** The answers of a node; {@code faults} restarts it. */
    public RecoveryAnswers(
            RaftGroups groups,
            PeerRegistry registry,
            LostEntries lostEntries,
            Supplier<NodeCondition> condition,
            FaultHandler faults) {
        this.groups = groups;
        this.registry = registry;
        this.lostEntries = lostEntries;
        this.condition = condition;
        this.faults = faults;
    }

    /**
     * Records a request for this node's status. That is how this node learns, without a leader, of members that were
     * added while it was down. Nodes of other epochs count only if they have yet to change to this node's epoch. Does
     * not block.
     */
    public void polledBy(PeerIdentity peer, boolean sameEpoch) {
        var identity = registry.identity();
        if (peer.clusterId().equals(identity.clusterId())
                && (sameEpoch || identity.epoch().survivors().contains(peer.nodeId()))
                && (polledNanos.size() < POLLERS_MAX || pollers().size() < POLLERS_MAX)) {
            polledNanos.put(
                    new RaftMember(peer.nodeId(), peer.address()), groups.time().nanoTime());
        }
    }

    private List<RaftMember> pollers() {
        polledNanos.values().removeIf(nanos -> groups.time().nanoTime() - nanos > POLLS_KEPT.toNanos());
        return polledNanos.keySet().stream()
                .sorted(Comparator.comparingInt(RaftMember::id))
                .toList();
    }

    /** Serves a request. */
    public Record answer(RecoveryQuery query) throws IOException {
        if (!groups.metadata().isOpen()
                || groups.data().stream().anyMatch(group -> !group.isOpen() && !group.isStopped())) {
            throw new IOException("the node is starting");
        }
        return switch (query) {
            case RecoveryQuery.Survey _ -> survey();
            case RecoveryQuery.Partitions(var group, var countMax) -> partitions(group, countMax);
            case RecoveryQuery.EndOffsets(var group, var partitions) -> endOffsets(group, partitions);
            case RecoveryQuery.Copies(var partitions) -> copies(partitions);
            case RecoveryQuery.Switch(var from, var recovery) -> {
                store(from, recovery);
                restart();
                yield new Switched();
            }
        };
    }

    private NodeSurvey survey() throws IOException {
        registry.recordLeader();
        var metadata = groups.metadata();
        var logs = new TreeMap<String, SurvivingLogs.Log>();
        for (var group : groups.all()
                .filter(group -> group.equals(metadata) || !group.isStopped())
                .toList()) {
            var end = group.states().logEnd();
            logs.put(
                    group.name(),
                    new SurvivingLogs.Log(
                            group.nodeId(),
                            end.term(),
                            end.index(),
                            group.electorate().stream()
                                    .map(RaftMember::id)
                                    .sorted()
                                    .toList(),
                            !(group instanceof DataGroupMember data)
                                    || data.machine().isComplete(),
                            lostEntries.blocked().contains(group.name())));
        }
        var image = metadataAtEnd();
        var step = image.control().placement().handoverStep();
        var membership = metadata.membership();
        var members =
                metadata.members().stream().collect(Collectors.partitioningBy(member -> membership.votes(member.id())));
        return new NodeSurvey(
                new RaftMember(metadata.nodeId(), registry.self().address()),
                registry.identity().epoch(),
                restarting,
                condition.get().serving()
                        && groups.data().stream().filter(RaftReplica::leads).allMatch(this::hasItsTopics),
                members.getOrDefault(true, List.of()),
                members.getOrDefault(false, List.of()),
                pollers(),
                logs,
                groups.all().filter(RaftReplica::leads).map(RaftReplica::name).toList(),
                image.control().placed().stream()
                        .map(group -> new NodeSurvey.Placed(
                                group,
                                partitionCount(image, group.group()),
                                step != null
                                        && group.group()
                                                == (image.control().isAbandoned(step.from())
                                                        ? step.to()
                                                        : step.from())))
                        .toList(),
                damaged(image));
    }

    private boolean hasItsTopics(DataGroupMember group) {
        var image = group.machine().image();
        return groups.image()
                .partitionsOf(group.number())
                .allMatch(id -> image.topic(id.topicId()).isPresent());
    }

    /** The number of partitions that are lost with a data group. */
    static int partitionCount(MetadataImage image, int group) {
        return withReplaced(image, group).mapToInt(image::partitionsIn).sum();
    }

    /**
     * A data group and, if it is still replacing a lost data group, that group too. The partitions of both depend on
     * the same node.
     */
    private static Stream<Integer> withReplaced(MetadataImage image, int group) {
        return image.control().placed(group).map(DataGroupPlacement::stage).orElse(null)
                        instanceof DataGroupStage.Replacing(var lost)
                ? Stream.of(group, lost)
                : Stream.of(group);
    }

    private List<NodeSurvey.Replica> damaged(MetadataImage image) {
        return image.topicsByName().stream()
                .flatMap(topic -> topic.partitions()
                        .filter(groups.replicas()::isDamaged)
                        .map(id -> new NodeSurvey.Replica(topic.groups().get(id.partition()), topic.name(), id)))
                .limit(NodeSurvey.DAMAGED_MAX)
                .toList();
    }

    private MetadataImage metadataAtEnd() {
        var group = groups.metadata();
        return atEnd(group, groups::image, (image, _, entry) -> MetadataGroup.after(image, entry.bytes()));
    }

    private interface Replay<T> {
        T apply(T state, long index, RaftGroupMachine.Entry entry);
    }

    /**
     * The state that a replica would have after applying its whole log, or an earlier state if the log can't be read
     * now.
     */
    private static <T> T atEnd(RaftReplica group, Supplier<T> applied, Replay<T> replay) {
        var state = new ArrayList<>(List.of(applied.get()));
        try {
            group.states()
                    .readUnapplied(
                            () -> state.set(0, applied.get()),
                            (index, entry) -> state.set(0, replay.apply(state.getFirst(), index, entry)));
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("group", group.name()).setCause(e).log("Could not read the end of a Raft log");
        }
        return state.getFirst();
    }

    /**
     * Lists the first partitions of a data group. Partitions of applications' topics come before partitions of internal
     * topics.
     */
    private Partitions partitions(int group, int countMax) {
        var image = metadataAtEnd();
        return new Partitions(withReplaced(image, group)
                .flatMap(image::partitionsOf)
                .map(id -> new NodeSurvey.Replica(
                        group, image.topic(id.topicId()).orElseThrow().name(), id))
                .sorted(Comparator.comparing(replica -> TopicNames.isInternal(replica.topic())))
                .limit(Math.clamp(countMax, 0, ClusterRecovery.PARTITIONS_MAX))
                .toList());
    }

    /** The earliest and the latest state in which the recovery can find a data group. */
    private record States(DataGroupImage earliest, DataGroupImage latest) {}

    /**
     * The end offsets with which partitions would be recovered. The whole Raft log of the lost data group is applied.
     * For any other data group only the snapshot is certain, because the node may restart, and the snapshot counts only
     * if that group's log does not hand the partition over again.
     */
    private EndOffsets endOffsets(int number, List<PartitionId> partitions) {
        var replicas = new ArrayList<States>();
        for (var group : groups.data()) {
            var saved = group.machine().snapshotted();
            if (group.number() == number || (partitions.stream().anyMatch(saved::has) && servesItsSnapshot(group))) {
                var latest = atEnd(
                        group,
                        group.machine()::image,
                        (image, index, entry) -> DataMachine.apply(image, entry.term(), index, entry.bytes())
                                .image());
                replicas.add(new States(group.number() == number ? latest : saved, latest));
            }
        }
        return new EndOffsets(
                partitions.stream().map(id -> endOffset(replicas, id)).toList());
    }

    private boolean servesItsSnapshot(DataGroupMember group) {
        try {
            group.requireRunning();
            return true;
        } catch (PeerNotReadyException e) {
            return group.isOpen() && groups.image().control().isAbandoned(group.number());
        }
    }

    private static long endOffset(List<States> replicas, PartitionId id) {
        var certain = replicas.stream()
                .filter(states -> states.latest.has(id))
                .map(States::earliest)
                .toList();
        return DataGroupImage.newest(certain, id)
                .map(image -> image.partition(id).endOffset())
                .orElse(0L);
    }

    private Copies copies(List<PartitionId> partitions) {
        var image = metadataAtEnd();
        var topics = new HashMap<PartitionId, TopicState>();
        partitions.forEach(id -> image.topic(id.topicId()).ifPresent(topic -> topics.put(id, topic)));
        var found = groups.replicas().store().directories(topics);
        return new Copies(partitions.stream()
                .map(id -> found.getOrDefault(id, List.of()).stream()
                        .limit(DIRECTORIES_MAX)
                        .map(path -> path.toAbsolutePath().toString())
                        .toList())
                .toList());
    }

    /** Stores this node's part in a recovery; it survives a power loss on return. {@link #restart} must follow. */
    synchronized void store(RecoveryEpoch from, PendingRecovery recovery) throws IOException {

        if (restarting || !registry.identity().epoch().equals(from)) {
            throw new IOException("the node takes part in another recovery");
        }
        var lost = groups.metadata().members().stream()
                .filter(member -> !recovery.epoch().survivors().contains(member.id()))
                .toList();
        registry.store(identity -> identity.recovering(from, recovery).without(lost));
        restarting = true;
    }

    void restart() {
        faults.restart();
    }

    /** Serves {@link ReplicaQuery.ApplyLog}. */
    public byte[] applyLog(DataGroupMember group) throws IOException {
        if (!groups.image().control().isAbandoned(group.number())) {
            throw new IOException(group.name() + " is still in use");
        }
        group.states().applyUncommitted();
        return new byte[0];
    }
}
