package io.takhin.daemon.cluster.group;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.apply.Replicas;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.loss.LogIntegrity;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft groups of a cluster on this node: one for the metadata, the others for records. Thread-safe. */
public final class RaftGroups {

    private static final Logger LOG = LoggerFactory.getLogger(RaftGroups.class);

    private final RaftGroupMember<MetadataGroup> metadata;
    /** The data groups with a replica on this node, by number. */
    private final ConcurrentNavigableMap<Integer, DataGroupMember> data = new ConcurrentSkipListMap<>();

    private final Replicas replicas;
    private final RaftNode node;
    private final NodeTime time;
    private final ProducerMemory producers;
    private final Signals signals;
    private final MetadataLease lease;
    private final Function<RaftGroupReplica<DataGroup>, DataGroupMember> members;
    private volatile BooleanSupplier clockMayBeBehind = () -> false;

    /** Wraps the Raft groups whose replicas run in the node's Raft server. */
    public RaftGroups(
            RaftGroupReplicas replicas,
            RaftNode node,
            Peers peers,
            NodeThreads threads,
            Clock clock,
            StateLimit producerState,
            Duration leaseDuration) {
        this.node = node;
        this.time = peers.time();
        this.producers = new ProducerMemory(
                producerState,
                () -> data.values().stream()
                        .map(group -> group.machine().image())
                        .toList(),
                time::nanoTime);
        this.metadata = new RaftGroupMember<>(replicas.metadata(), node, peers);
        this.lease = new MetadataLease(metadata, leaseDuration);
        this.members = replica -> new DataGroupMember(
                replica,
                node,
                peers,
                threads,
                clock,
                () -> clockMayBeBehind.getAsBoolean(),
                replicas.signals(),
                replicas.replicas(),
                producers,
                number -> image().control().isAbandoned(number),
                lease);
        replicas.data().forEach(this::add);

        this.replicas = replicas.replicas();
        this.signals = replicas.signals();

        this.replicas.offline().replicatedIf(this::isReplicated);
        this.replicas.lossAcceptedIf(id -> image().topic(id.topicId())
                .filter(topic -> id.partition() < topic.partitionCount())
                .flatMap(topic -> image().control().placed(topic.groups().get(id.partition())))
                .filter(placement -> placement.isAbandoned() && placement.has(node.nodeId()))
                .isPresent());
    }

    /** Whether this node is not the only voter of the data group that has a partition; true while that is unknown. */
    private boolean isReplicated(PartitionId id) {
        return DataGroupImage.newest(
                        data.values().stream()
                                .map(group -> group.machine().image())
                                .toList(),
                        id)
                .flatMap(image -> data(image.group()))
                .filter(group -> group.isOpen() && group.configuration().nodes().equals(List.of(node.nodeId())))
                .isEmpty();
    }

    /** Sets the test for whether this node's clock may be behind, and so must not give records an append time. */
    public void clockMayBeBehindIf(BooleanSupplier condition) {
        clockMayBeBehind = condition;
    }

    /** Adds a data group that this node has a replica of. */
    public DataGroupMember add(RaftGroupReplica<DataGroup> replica) {
        var member = members.apply(replica);
        data.put(member.number(), member);
        return member;
    }

    /** Removes a data group whose replica this node deletes. */
    public void remove(int number) {
        data.remove(number);
    }

    /** The node's monotonic clock and its timeouts. */
    public NodeTime time() {
        return time;
    }

    /** The metadata group. */
    public RaftGroupMember<MetadataGroup> metadata() {
        return metadata;
    }

    /** The lease without which the data groups on this node acknowledge nothing. */
    public MetadataLease lease() {
        return lease;
    }

    /** A problem if this node leads data groups while its lease has expired. Does not block. */
    public List<Health.Reason> leaseProblems() {
        return lease.hasExpired() && data().stream().anyMatch(DataGroupMember::leads)
                ? List.of(Problem.NODE_NOT_SERVING.reason(
                        "it has lost contact with the metadata leader, so the data groups that it leads accept"
                                + " no records"))
                : List.of();
    }

    /** The data groups with a replica on this node, by number. */
    public Collection<DataGroupMember> data() {
        return data.values();
    }

    /** A data group; empty if this node has no replica of it. */
    public Optional<DataGroupMember> data(int number) {
        return Optional.ofNullable(data.get(number));
    }

    /**
     * Like {@link #data(int)}, but empty while the replica is being added or removed. Requests go to the group's
     * members then.
     */
    public Optional<DataGroupMember> serving(int number) {
        return data(number).filter(this::serves);
    }

    /** Whether requests are served by a replica on this node. */
    public boolean serves(RaftGroupMember<?> group) {
        return !(group instanceof DataGroupMember member)
                || (member.equals(data.get(member.number())) && member.isMember() && !member.isStopped());
    }

    /** All groups, the metadata group first. */
    public Stream<RaftGroupMember<?>> all() {
        return Stream.concat(Stream.of(metadata), data.values().stream());
    }

    /** The group with a Raft group id; empty if this node has no replica of it. */
    public Optional<RaftGroupMember<?>> of(UUID id) {
        return all().filter(group -> group.id().equals(id)).findFirst();
    }

    /** The metadata applied on this node. */
    public MetadataImage image() {
        return metadata.machine().newest().image();
    }

    /** The partition logs of all data groups. */
    public Replicas replicas() {
        return replicas;
    }

    /** The limit on the producers of all data groups. */
    public ProducerMemory producers() {
        return producers;
    }

    /** The listeners for new records of a partition. */
    public Signals signals() {
        return signals;
    }

    /**
     * Makes the leader of any group of the cluster transfer its leadership, see {@link RaftNode#transferLeadership}.
     */
    public void transferLeadership(UUID group, RaftMember leader, int to, Duration timeout) throws IOException {
        node.transferLeadership(group, leader, to, timeout);
    }

    /** The commit index of each group known to this node, by name. These entries are on this node's disk. */
    public Map<String, Long> committed() {
        return each(RaftReplica::lastCommitted);
    }

    /** The index of the last log entry of each group, by name; empty until all logs are open. */
    public Map<String, Long> lastEntries() {
        return all().allMatch(RaftReplica::isOpen) ? each(RaftReplica::lastEntry) : Map.of();
    }

    /**
     * The last applied index of each data group on this node, by name. Omits data groups that lack records on this
     * node, or would after a crash.
     */
    public Map<String, Long> complete() {
        var complete = new HashMap<String, Long>();
        for (var group : data.values()) {
            // The index is read first, so that the check below finds any replica that an entry up to this index took
            // offline.
            long applied = group.states().lastApplied();
            if (group.machine().isDurable()) {
                complete.put(group.name(), applied);
            }
        }
        return complete;
    }

    /** The voters that an election needs, for each data group whose replica here knows no leader, by name. */
    public Map<String, Voters> leaderless() {
        return data.values().stream()
                .filter(group -> group.isOpen() && group.leader().isEmpty())
                .collect(Collectors.toUnmodifiableMap(RaftReplica::name, DataGroupMember::electingVoters));
    }

    /** The names of the groups whose logs may lack entries that this node has acknowledged. */
    public List<String> suspectLogs() {
        return all().filter(group ->
                        group.integrity().flatMap(LogIntegrity::suspectedLoss).isPresent())
                .map(RaftReplica::name)
                .toList();
    }

    private Map<String, Long> each(ToLongFunction<RaftReplica> index) {
        return all().filter(RaftReplica::isOpen)
                .collect(Collectors.toUnmodifiableMap(RaftReplica::name, index::applyAsLong));
    }

    /** Completes when every data group has a leader, or after a timeout. */
    public CompletableFuture<Void> elected() {
        return CompletableFuture.allOf(data.values().stream()
                .filter(this::serves)
                .map(group -> group.leaderWait().elected())
                .toArray(CompletableFuture[]::new));
    }

    /** Completes the startup of the replicas. Call it once, after the node has caught up. Blocks. */
    public void endReplay() {
        try {
            replicas.sweepLeftovers();
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Could not look for logs without a topic");
        }
    }

    /** Expires requests and keeps logs for followers that catch up; to be called every few seconds. */
    public void maintain() {
        metadata.maintenance().expire();
        data.values().forEach(DataGroupMember::maintain);
    }
}
