package io.takhin.daemon.cluster.status;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.RemoteDataGroup;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.LeaderReports.Report;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.placement.DataGroupLoad;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The leaders and members of all data groups, as known to this node. It knows them from its own replicas, and for other
 * data groups from the status that their leaders report. Thread-safe; does not block.
 */
public final class DataGroupLocations {

    /** Maximum lag in entries of a replica that counts as in sync. */
    private static final long IN_SYNC_ENTRIES_MAX = 1000;

    /**
     * How long the replicas of a data group are cached. Some requests need the replicas of thousands of partitions,
     * which belong to a few data groups.
     */
    private static final long FRESH_NANOS = 100_000_000L;

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final FollowerLag lag;
    private final RaftGroupIds ids;
    private final Peers peers;
    private final LeaderReports reports;
    private final Map<Integer, Replicas> replicas = new ConcurrentHashMap<>();

    /** The cached replicas of a data group that this node hosts, refreshed at most every {@link #FRESH_NANOS}. */
    private record Replicas(List<Integer> all, List<Integer> inSync, long readNanos) {}

    /** The locations as known to a node. */
    public DataGroupLocations(
            RaftGroups groups, MemberMonitor monitor, FollowerLag lag, RaftGroupIds ids, Peers peers) {
        this.groups = groups;
        this.monitor = monitor;
        this.lag = lag;
        this.ids = ids;
        this.peers = peers;
        this.reports = new LeaderReports(groups, peers);
    }

    /** What the leaders on other nodes have reported. */
    public LeaderReports reports() {
        return reports;
    }

    /**
     * A data group.
     *
     * @param leader the node id of its leader, empty if unknown
     * @param term its term, -1 if unknown
     * @param members the nodes with a replica
     * @param inSync the members that are reachable and have little lag
     */
    public record Location(OptionalInt leader, int term, List<Integer> members, List<Integer> inSync) {

        /** Copies the lists. */
        public Location {
            members = List.copyOf(members);
            inSync = List.copyOf(inSync);
        }
    }

    /** All groups of the cluster, the metadata group first. */
    public List<LocatedRaftGroup> groups() {
        var metadata = groups.metadata();
        return Stream.concat(
                        Stream.of(new LocatedRaftGroup(
                                metadata.id(),
                                metadata.name(),
                                metadata.leaderMember(),
                                metadata.term(),
                                metadata.members())),
                        used().mapToObj(this::group))
                .toList();
    }

    /** The numbers of the data groups in use. */
    private IntStream used() {
        return groups.image().control().placed().stream().mapToInt(DataGroupPlacement::group);
    }

    private LocatedRaftGroup group(int number) {
        var location = of(number);
        return new LocatedRaftGroup(
                ids.data(number),
                RaftGroupIds.dataName(number),
                leader(number),
                location.term(),
                groups.metadata().members().stream()
                        .filter(member -> location.members().contains(member.id()))
                        .toList());
    }

    /** Whether a group has other members than its placement names, or is handing over partitions. */
    public boolean isMoving(LocatedRaftGroup group) {
        var control = groups.image().control();
        var members = group.members().stream().map(RaftMember::id).sorted().toList();
        return control.placed(RaftGroupIds.dataNumber(group.name())).stream()
                .anyMatch(placement -> !placement.nodes().equals(members)
                        || control.placement().isSplitting(placement.group()));
    }

    /** The number of groups that a node leads. */
    public int ledBy(int node) {
        return (int) groups().stream().filter(group -> group.isLedBy(node)).count();
    }

    /**
     * The size of the records that a node has replicas of, in bytes; -1 if it is unknown.
     *
     * @param lagging the Raft groups that this node has not caught up with since its start
     */
    public long storedBytes(int node, List<String> lagging) {
        return lagging.contains(RaftGroupIds.METADATA)
                ? -1
                : sizeBytes(hosted(node), lagging).orElse(0);
    }

    /** Like {@link #storedBytes}, for the data groups that a node is being added to; empty for none. */
    public OptionalLong copyingBytes(int node, List<String> lagging) {
        var added = groups.image().control().placed().stream()
                .filter(placement ->
                        placement.adding(of(placement.group()).members()).contains(node));
        return sizeBytes(added.mapToInt(DataGroupPlacement::group), lagging);
    }

    private IntStream hosted(int node) {
        return used().filter(number -> of(number).members().contains(node));
    }

    /** A replica on this node shows the size of a data group only if it has all records; otherwise the leader does. */
    private OptionalLong sizeBytes(IntStream numbers, List<String> lagging) {
        return numbers.mapToLong(number -> groups.serving(number)
                        .filter(own -> !lagging.contains(own.name())
                                && groups.replicas().noneOffline())
                        .map(lag::load)
                        .or(() -> reports.of(number)
                                .filter(this::isCurrent)
                                .map(report -> report.led().load()))
                        .map(load -> load.total().sizeBytes())
                        .orElse(-1L))
                .reduce((one, other) -> one < 0 || other < 0 ? -1 : one + other);
    }

    /** The size and write load of a data group; zero if unknown. */
    public DataGroupLoad load(int number) {
        return groups.serving(number)
                .map(lag::load)
                .or(() -> reports.of(number).map(report -> report.led().load()))
                .orElseGet(() -> DataGroupLoad.ofSize(0));
    }

    /** The number of data groups that a node has a replica of. */
    public int hostedBy(int node) {
        return (int) hosted(node).count();
    }

    /** The leader of a data group, with its address. */
    public Optional<RaftMember> leader(int number) {
        if (groups.image().control().isAbandoned(number)) {
            return Optional.empty();
        }
        return groups.serving(number)
                .flatMap(RaftReplica::leaderMember)
                .or(() -> reports.of(number)
                        .filter(this::isCurrent)
                        .flatMap(report -> groups.metadata().member(report.leader())));
    }

    private boolean isCurrent(Report report) {
        return report.leads() && monitor.alive(report.leader());
    }

    /** Sends commands to the leader of a data group, also if the local replica is removed before the reply arrives. */
    public RaftGroupClient client(int number) {
        return new RemoteDataGroup(
                        ids.data(number),
                        RaftGroupIds.dataName(number),
                        groups.metadata().nodeId(),
                        () -> groups.serving(number),
                        () -> leader(number))
                .client(peers);
    }

    /** A data group by its number. */
    public Location of(int number) {
        var location = groups.serving(number)
                .map(this::own)
                .or(() -> reports.of(number).map(this::location))
                .orElseGet(() -> unreported(number));
        if (groups.image().control().isAbandoned(number)) {
            // The data group is abandoned. Lost nodes that return may elect a leader for it, but that leader accepts
            // nothing.
            location = new Location(OptionalInt.empty(), location.term, location.members, location.inSync);
        }
        return location.leader.isEmpty() ? leaderless(number, location) : location;
    }

    /**
     * The location of a data group without a leader. It may have lost its majority in the middle of a move, so its
     * members are those of the newest configuration that a reachable replica has or a leader has reported.
     */
    private Location leaderless(int number, Location known) {
        var name = RaftGroupIds.dataName(number);
        var replicas = new HashMap<Integer, Voters>();
        monitor.statuses()
                .forEach(status -> Optional.ofNullable(status.leaderless())
                        .map(all -> all.get(name))
                        .ifPresent(voters -> replicas.put(status.nodeId(), voters)));
        groups.data(number)
                .filter(RaftReplica::isOpen)
                .ifPresent(own -> replicas.put(own.nodeId(), own.electingVoters()));
        var members = Stream.concat(replicas.values().stream(), reports.of(number).map(Report::committed).stream())
                .filter(voters -> !voters.nodes().isEmpty())
                .max(Comparator.comparingLong(Voters::index))
                .map(Voters::nodes)
                .orElseGet(() -> withoutEmpty(known.members, replicas.keySet()));
        return new Location(
                known.leader,
                known.term,
                members,
                known.inSync.stream().filter(members::contains).toList());
    }

    /**
     * Removes the nodes whose replica is empty because they were never added to the data group. If no node remains, the
     * data group must be on an unreachable node, so all unreachable members are returned.
     */
    private List<Integer> withoutEmpty(List<Integer> nodes, Set<Integer> empty) {
        var others = nodes.stream().filter(node -> !empty.contains(node)).toList();
        return !others.isEmpty() || nodes.isEmpty()
                ? others
                : groups.metadata().members().stream()
                        .map(RaftMember::id)
                        .filter(node -> !monitor.alive(node))
                        .sorted()
                        .toList();
    }

    /** Whether no member is known to have an offline replica. */
    public boolean noneOffline() {
        return groups.replicas().noneOffline()
                && groups.metadata().members().stream()
                        .flatMap(member -> monitor.status(member.id()).stream())
                        .allMatch(status ->
                                status.offline() == null || status.offline().isEmpty());
    }

    /** The members of a data group whose replica of one of its partitions is offline. */
    public List<Integer> offline(int number, PartitionId partition, List<Integer> members) {
        var name = RaftGroupIds.dataName(number);
        return members.stream()
                .filter(node -> node == groups.metadata().nodeId()
                        ? groups.replicas().offline().problem(partition).isPresent()
                        : monitor.status(node)
                                .filter(status -> status.isOffline(name, partition))
                                .isPresent())
                .toList();
    }

    /**
     * The location of a data group that has had no leader since this node started. It is assumed to be on the nodes of
     * its placement.
     */
    private Location unreported(int number) {
        var nodes = groups.image()
                .control()
                .placed(number)
                .map(DataGroupPlacement::nodes)
                .orElse(List.of());
        return new Location(
                OptionalInt.empty(),
                -1,
                nodes,
                nodes.stream().filter(monitor::alive).toList());
    }

    private Location own(DataGroupMember group) {
        var leadership = group.leadership();
        var nodes = replicas(group);
        return new Location(leadership.leader(), leadership.term(), nodes.all, nodes.inSync);
    }

    private Replicas replicas(DataGroupMember group) {
        var known = replicas.get(group.number());
        if (known == null || groups.time().nanoTime() - known.readNanos > FRESH_NANOS) {
            long now = groups.time().nanoTime();
            var all = group.members().stream().map(RaftMember::id).sorted().toList();
            known = new Replicas(all, inSync(group, all), now);
            replicas.put(group.number(), known);
            replicas.keySet().removeIf(number -> groups.data(number).isEmpty());
        }
        return known;
    }

    private List<Integer> inSync(DataGroupMember group, List<Integer> all) {
        var commits = group.commits();
        long newest = commits.values().stream().mapToLong(Long::longValue).max().orElse(0);
        return all.stream()
                .filter(id -> newest - commits.getOrDefault(id, 0L) <= IN_SYNC_ENTRIES_MAX)
                .filter(monitor::alive)
                .toList();
    }

    private Location location(Report report) {
        var led = report.led();
        var inSync = led.followers().stream()
                .filter(follower -> led.lastIndex() - follower.matchIndex() <= IN_SYNC_ENTRIES_MAX)
                .map(NodeStatus.Follower::nodeId);
        var close = Stream.concat(Stream.of(report.leader()), inSync)
                .filter(monitor::alive)
                .sorted()
                .toList();
        var voters = report.committed();
        return new Location(
                isCurrent(report) ? OptionalInt.of(report.leader()) : OptionalInt.empty(),
                Math.toIntExact(led.term()),
                voters == null ? close : voters.nodes(),
                voters == null
                        ? close
                        : close.stream().filter(voters.nodes()::contains).toList());
    }
}
