package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.ClusterPlacement;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupSeed;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.metadata.Regrouping;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.core.placement.Placer.Scope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which data groups a cluster should have, and on which nodes. It applies to clusters that have grown beyond
 * three voters; in smaller ones every voter has every data group. The metadata leader creates a planner from its
 * present view of the cluster, proposes what it returns, and discards it. The planner is a pure function of that view
 * and remembers nothing, so a new leader simply plans again.
 *
 * <p>There are two kinds of changes. A <em>move</em> changes the nodes of a data group and copies its records.
 * {@link Placer} computes all desirable moves in order of urgency, and {@link #nextMoves} selects those that may start
 * now: at most two data groups are copied at a time, and each node receives at most one. A <em>split</em> adds a data
 * group. For each replication factor in use, the cluster should have as many data groups as voters, so that every node
 * can lead one. While it has fewer, {@link #nextSplit} adds a group on the nodes of the largest one, its parent. Later
 * calls hand over half of the parent's partitions in steps, each a {@link Regrouping}, which copies no records. If no
 * group has two partitions to divide, empty groups are added instead.
 *
 * <p>The plans keep these invariants. No move or split is planned during a membership change. Only one split runs at a
 * time, and neither its parent nor its child moves meanwhile. Moves that only improve the balance wait until all splits
 * are done, while repairs of other groups do not. If balancing is disabled, no split starts, and replicas move only off
 * nodes that are being emptied. After a manual reassignment, no split starts either, but repairs continue. A data group
 * without a leader keeps its placement, because only its leader could carry out a move. A new group starts in a term
 * above that of all others, so the leader epoch of a partition never decreases.
 *
 * <p>The view may be outdated. That is safe because each placement has a version, and {@link PlacementMachine} rejects
 * a command that is based on an old one.
 */
public final class PlacementPlanner {

    /** Maximum number of groups that are copied at the same time. */
    private static final int COPIES_MAX = 2;

    /**
     * The first term of a new data group exceeds the highest known term by this much, so that it is still ahead if its
     * parent holds elections during the split. See {@link DataGroupSeed}.
     */
    private static final int TERMS_AHEAD = 10_000;

    private final MetadataImage image;
    private final ClusterPlacement placement;
    private final List<DataGroupPlacement> placed;
    private final Map<Integer, PlacementNode> nodes = new TreeMap<>();
    private final List<DataGroupState> states;

    /**
     * Creates a planner for the current view of a cluster.
     *
     * @param voters all voters
     * @param states returns the state of a data group by its number
     */
    public PlacementPlanner(MetadataImage image, List<PlacementNode> voters, IntFunction<DataGroupState> states) {
        this.image = image;
        this.placement = image.control().placement();
        this.placed = image.control().placed();
        voters.forEach(node -> nodes.put(node.id(), node));
        this.states =
                IntStream.range(0, placement.groups().size()).mapToObj(states).toList();
    }

    /**
     * Returns the moves that may start now, given the copies that are already running. Moves that only remove a replica
     * copy nothing, so they are not limited.
     */
    public List<PlacementMove> nextMoves() {
        if (image.control().change() != null) {
            return List.of();
        }
        var running = placed.stream().filter(this::isProgressing).toList();
        var busy = new HashSet<Integer>();
        running.forEach(group -> busy.addAll(group.adding(state(group).members())));
        int free = COPIES_MAX - running.size();
        // Balancing waits for the splits: a data group that is split first has only half as much to copy.
        boolean balances =
                balances() && !placement.isSplitting() && incomplete().isEmpty();
        var moves = new ArrayList<PlacementMove>();
        for (var move : placer().plan(group -> scope(group, balances))) {
            var adding = move.after().adding(state(move.before()).members());
            if (adding.isEmpty()) {
                moves.add(move);
            } else if (free > 0 && Collections.disjoint(busy, adding)) {
                moves.add(move);
                busy.addAll(adding);
                free--;
            }
        }
        return moves;
    }

    /**
     * Whether a data group is being copied and counts towards {@link #COPIES_MAX}. A move that is stuck, because a node
     * or the leader is unreachable, does not count, so that it can't hold up the others.
     */
    private boolean isProgressing(DataGroupPlacement group) {
        return state(group).hasLeader() && !state(group).isSettled(group) && isReachable(group);
    }

    private boolean isReachable(DataGroupPlacement group) {
        return group.nodes().stream()
                .map(nodes::get)
                .allMatch(node -> node != null && node.state() != State.UNREACHABLE && node.state() != State.LOST);
    }

    /**
     * Returns which kinds of moves are allowed for a data group. None are while it is being split or has no leader: it
     * could not carry out the move, and its placement must continue to name the nodes that have its records.
     */
    private Optional<Scope> scope(DataGroupPlacement group, boolean balances) {
        if (!state(group).hasLeader() || placement.isSplitting(group.group())) {
            return Optional.empty();
        }
        return Optional.of(scope(balances && state(group).isSettled(group) && isReachable(group)));
    }

    private Scope scope(boolean balances) {
        return balances ? Scope.BALANCE : placement.balancing() ? Scope.REPAIR : Scope.EMPTYING;
    }

    private boolean balances() {
        return placement.balancing() && !placement.isReassigned();
    }

    /**
     * Returns the next command that adds a data group or continues a split; empty if there is nothing to do now. In a
     * cluster that has grown beyond three voters but has no placements yet, it is the command that creates them.
     */
    public Optional<MetadataCommand> nextSplit() {
        if (image.control().change() != null || placement.regrouping() != null) {
            return Optional.empty();
        }
        if (placed.isEmpty()) {
            return placement.balancing() && nodes.size() > PlacementMachine.REPLICAS
                    ? Optional.of(new MetadataCommand.Balance(true, List.copyOf(nodes.keySet())))
                    : Optional.empty();
        }
        if (placement.isSplitting()) {
            return placed.stream().flatMap(group -> continued(group).stream()).findFirst();
        }
        return incomplete().filter(_ -> balances()).flatMap(this::grown);
    }

    /**
     * Returns the next step of a split: a regrouping of more partitions, or the command that marks the split as
     * complete. The split also ends early if the parent's term has caught up with the child's, because leader epochs
     * would decrease. Empty if the group is not the child of a split, or a leader is missing.
     */
    private Optional<MetadataCommand> continued(DataGroupPlacement child) {
        if (child.parent() == null || !state(child).hasLeader()) {
            return Optional.empty();
        }
        var parent = placement.groups().get(child.parent());
        if (!parent.isGivenUp() && !state(parent).hasLeader()) {
            return Optional.empty();
        }
        var next = Regrouping.next(image, parent.group(), child.group(), parent.isGivenUp());
        boolean epochsIncrease =
                parent.isGivenUp() || state(child).term() > state(parent).term();
        return Optional.of(
                next.partitions().isEmpty() || !epochsIncrease
                        ? new MetadataCommand.PlaceGroups(List.of(child.complete()))
                        : new MetadataCommand.StartRegrouping(next));
    }

    /**
     * Returns a replication factor for which the cluster has fewer data groups than voters; empty if there is none.
     * Every voter should be able to lead one data group of each replication factor. A factor other than the default
     * counts only while one of its groups has partitions, and none counts if too few nodes are reachable for it.
     */
    private Optional<Integer> incomplete() {
        return incomplete(placed, () -> TopicDistribution.partitionsByGroup(image));
    }

    private Optional<Integer> incomplete(List<DataGroupPlacement> groups, Supplier<int[]> partitions) {
        return groups.stream()
                .map(DataGroupPlacement::replicas)
                .distinct()
                .filter(replicas -> missing(groups, replicas) > 0 && replicas <= reachable())
                .filter(replicas -> replicas == PlacementMachine.REPLICAS
                        || largest(groups, replicas, partitions.get(), _ -> 0, 1)
                                .isPresent())
                .findFirst();
    }

    private int missing(List<DataGroupPlacement> groups, int replicas) {
        int has = (int)
                groups.stream().filter(group -> group.replicas() == replicas).count();
        return Math.min(nodes.size() - has, PlacementMachine.GROUPS_MAX - nextNumber(groups));
    }

    private int nextNumber(List<DataGroupPlacement> groups) {
        return image.dataGroups() + groups.size() - placed.size();
    }

    /** The number of nodes that are reachable and have free space, and so can get a replica of a new data group. */
    private int reachable() {
        return placer().choose(nodes.size()).size();
    }

    /**
     * Returns the data group with the most bytes among those with this replication factor and at least
     * {@code partitionsMin} partitions. Among groups of about the same size, the one with the most partitions wins.
     */
    private static Optional<DataGroupPlacement> largest(
            List<DataGroupPlacement> groups,
            int replicas,
            int[] partitions,
            IntToLongFunction bytes,
            int partitionsMin) {
        return groups.stream()
                .filter(group -> group.replicas() == replicas && partitions[group.group()] >= partitionsMin)
                .max(Comparator.comparingLong(
                                (DataGroupPlacement group) -> bytes.applyAsLong(group.group()) / Placer.GROUP_BYTES)
                        .thenComparingInt(group -> partitions[group.group()]));
    }

    /**
     * Returns the command that adds data groups with a replication factor. It starts a split of the largest such group,
     * or is empty while that group is moving or has an unreachable node. If no group has two partitions, it adds all
     * missing groups at once, without partitions.
     */
    private Optional<MetadataCommand> grown(int replicas) {
        var parent = largest(placed, replicas, TopicDistribution.partitionsByGroup(image), this::sizeBytes, 2);
        if (parent.isEmpty()) {
            return Optional.of(new MetadataCommand.PlaceGroups(emptyGroups(placed, replicas)));
        }
        return parent.filter(group -> state(group).isSettled(group) && isReachable(group))
                .map(group -> new MetadataCommand.PlaceGroups(
                        List.of(added(image.dataGroups(), group.nodes(), replicas, group.group()))));
    }

    private List<DataGroupPlacement> emptyGroups(List<DataGroupPlacement> groups, int replicas) {
        var placer = new Placer(nodes.values(), groups, this::sizeBytes);
        var added = new ArrayList<DataGroupPlacement>();
        for (int n = 0; n < missing(groups, replicas); n++) {
            added.add(added(nextNumber(groups) + n, placer.choose(replicas), replicas, null));
            placer.put(added.getLast());
        }
        return added;
    }

    /**
     * Returns the data groups that must be added before a topic with this replication factor can be created. The list
     * is empty if such groups exist, or if every voter has every data group.
     */
    public Outcome<List<DataGroupPlacement>> groupsFor(int replicas) {
        if (placed.isEmpty() || placed.stream().anyMatch(group -> group.replicas() == replicas)) {
            return Outcome.done(List.of());
        }
        if (replicas > reachable() || missing(placed, replicas) < 1) {
            return Outcome.reject(
                    Rejection.Reason.INVALID_REPLICATION_FACTOR,
                    replicas > reachable()
                            ? "only " + reachable() + " nodes can get a replica now, not " + replicas
                            : "the cluster has no data group with " + replicas
                                    + " replicas, and can't have more groups");
        }
        return Outcome.done(emptyGroups(placed, replicas));
    }

    /**
     * Returns the first placement of the data group that replaces one that has permanently lost its majority. The new
     * group is a child of the lost one, and takes over all of its partitions.
     *
     * @param survivor the node whose replica provides the records, which becomes the new group's only member; empty if
     *     the partitions continue without records
     * @return empty if there is no survivor and no node can get a replica
     */
    public Optional<DataGroupPlacement> replacement(DataGroupPlacement lost, Optional<Integer> survivor) {
        return Optional.of(survivor.map(List::of).orElseGet(() -> placer().choose(lost.replicas())))
                .filter(chosen -> !chosen.isEmpty())
                .map(chosen -> added(image.dataGroups(), chosen, lost.replicas(), lost.group()));
    }

    /**
     * Returns the first placement of a new data group, with a first term above that of all others. A group whose term
     * is unknown may itself have started {@link #TERMS_AHEAD} above the known ones, so each of these adds that margin
     * again.
     */
    private DataGroupPlacement added(int number, List<Integer> ids, int replicas, @Nullable Integer parent) {
        long known = states.stream().mapToInt(DataGroupState::term).max().orElse(0);
        long unknown = states.stream().filter(state -> state.term() < 0).count();
        var voters = nodes.values().stream()
                .filter(node -> ids.contains(node.id()))
                .map(PlacementNode::address)
                .toList();
        return DataGroupPlacement.first(
                number, ids, replicas, new DataGroupSeed(voters, known + TERMS_AHEAD * (unknown + 1)), parent);
    }

    /** Returns the moves and splits that are in progress, for display. */
    public List<PlacementMove> runningMoves() {
        return placed.stream()
                .flatMap(group -> {
                    var members = state(group).members();
                    if (group.parent() != null) {
                        return Stream.of(addition(group));
                    }
                    return members.equals(group.nodes())
                            ? Stream.empty()
                            : Stream.of(new PlacementMove(
                                    group.on(members), group.nodes(), sizeBytes(group.group()), "in progress"));
                })
                .toList();
    }

    /**
     * Predicts the splits and moves that will follow those in progress if nothing else changes, for display. A split is
     * assumed to halve the size of a data group.
     */
    public List<PlacementMove> laterMoves() {
        var groups = new ArrayList<>(placed);
        var partitions = Arrays.copyOf(TopicDistribution.partitionsByGroup(image), PlacementMachine.GROUPS_MAX);
        var bytes = new long[partitions.length];
        placed.forEach(group -> bytes[group.group()] = sizeBytes(group.group()));
        var moves = new ArrayList<PlacementMove>();
        for (var next = incomplete(groups, () -> partitions);
                next.isPresent() && balances();
                next = incomplete(groups, () -> partitions)) {
            int replicas = next.get();
            var parent = largest(groups, replicas, partitions, number -> bytes[number], 2);
            var added = parent.map(group -> List.of(added(nextNumber(groups), group.nodes(), replicas, group.group())))
                    .orElseGet(() -> emptyGroups(groups, replicas));
            parent.map(DataGroupPlacement::group).ifPresent(from -> {
                int to = added.getFirst().group();
                partitions[to] = partitions[from] / 2;
                partitions[from] -= partitions[to];
                bytes[to] = bytes[from] / 2;
                bytes[from] -= bytes[to];
            });
            groups.addAll(added);
            added.forEach(group -> moves.add(addition(group)));
        }
        var started = nodes.values().stream().map(PlacementNode::started).toList();
        moves.addAll(new Placer(started, groups, number -> bytes[number])
                .plan(group -> Optional.of(scope(balances()))
                        .filter(_ ->
                                group.group() >= states.size() || state(group).hasLeader())));
        return moves;
    }

    /**
     * Returns a lower bound for the duration of some moves, in ms, if each node receives this many bytes per second.
     */
    public static long copyMs(List<PlacementMove> moves, long bytesPerSecond) {
        var byNode = new HashMap<Integer, Long>();
        moves.forEach(move -> move.adding().forEach(node -> byNode.merge(node, move.sizeBytes(), Long::sum)));
        var bytes = byNode.values().stream().mapToLong(Long::longValue).summaryStatistics();
        return (long) Math.ceil(1000.0 * Math.max(bytes.getMax(), bytes.getSum() / COPIES_MAX) / bytesPerSecond);
    }

    private static PlacementMove addition(DataGroupPlacement group) {
        return new PlacementMove(
                group.on(List.of()),
                group.nodes(),
                0,
                group.parent() == null ? "added for another node" : "takes over partitions of data-" + group.parent());
    }

    private Placer placer() {
        return new Placer(nodes.values(), placed, this::sizeBytes);
    }

    private DataGroupState state(DataGroupPlacement group) {
        return states.get(group.group());
    }

    private long sizeBytes(int group) {
        return group < states.size() ? states.get(group).sizeBytes() : 0;
    }
}
