package io.takhin.daemon.core.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.DataGroupChoice;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import io.takhin.daemon.core.placement.Placer.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * Decides which data groups a cluster should have, and on which nodes. It applies to clusters of any size. The metadata
 * leader creates a planner from its present view of the cluster, proposes what it returns, and discards it. The planner
 * is a pure function of that view and remembers nothing, so a new leader simply plans again.
 *
 * <p>There are three kinds of changes. A <em>move</em> changes the nodes of a data group and copies its records.
 * {@link Placer} computes all desirable moves in order of urgency, and {@link #nextMoves} selects those that may start
 * now: at most two data groups are copied at a time, and each node receives at most one. Repairs count towards these
 * limits too. A copy that is stuck, because one of its nodes or its leader is unreachable, does not count, so more than
 * two moves can be open.
 *
 * <p>A <em>handover</em> gives partitions of one data group, the source, to another on the same nodes, the target. The
 * target's {@link DataGroupStage} names the source. A handover proceeds in steps, each a {@link HandoverStep}, and
 * copies no records. It has one of three purposes. A split gives some of the source's partitions to a new target. A
 * merge gives all of them to an existing target. A {@link #replacement} gives a new target all partitions of a source
 * that has permanently lost its majority.
 *
 * <p>A <em>retirement</em> deletes the replicas of a data group without partitions. {@link #nextCommand} chooses among
 * handovers, retirements and the moves that clients have requested, with the help of {@link Merges}, {@link Requests}
 * and {@link Splits}. Apart from these plans, {@link #groupsFor} chooses or adds the data groups for new partitions, on
 * any node and at any time.
 *
 * <p>The plans keep these invariants. Nothing is planned during a membership change. Only one handover runs at a time,
 * and neither its source nor its target moves meanwhile. Moves that only improve the balance wait until the cluster has
 * the data groups that it should have; repairs do not wait for that. If balancing is disabled, missing replicas are
 * added, and others move only off nodes that are being emptied, or on request. From a reassignment until an operator
 * starts balancing again, no replica moves for the sake of balance; repairs, retirements and merges on the same nodes
 * continue. A data group without a leader keeps its placement, because only its leader could carry out a move. Each
 * step raises the generation and the leader epoch of its partitions.
 *
 * <p>The view may be outdated. That is safe because each placement has a version, and {@link PlacementMachine} rejects
 * a command that is based on an old one.
 */
public final class PlacementPlanner {

    /** Maximum number of data groups that are copied at the same time. */
    private static final int COPIES_MAX = 2;

    private final PlacementView view;
    private final Splits splits;
    private final Merges merges;
    private final Requests requests;

    /**
     * Creates a planner for the current view of a cluster.
     *
     * @param voters all voters
     * @param states returns the state of a data group by its number
     */
    public PlacementPlanner(MetadataImage image, List<PlacementNode> voters, IntFunction<DataGroupState> states) {
        this.view = new PlacementView(image, voters, states);
        this.splits = new Splits(view);
        this.merges = new Merges(view);
        this.requests = new Requests(view);
    }

    /**
     * Returns the moves that may start now, given the copies that are already running. Moves that only remove a replica
     * copy nothing, so they are not limited.
     */
    public List<PlacementMove> nextMoves() {
        if (view.image.control().change() != null) {
            return List.of();
        }
        var pair = merges.next(requests.groups());
        // Balancing waits for the splits: a data group that is split first has only half as much to copy.
        boolean hasFinalGroups = view.balances()
                && !view.placement.isSplitting()
                && view.isMeasured()
                && requests.groups().isEmpty()
                && merges.idle().isEmpty()
                && splits.next().isEmpty();
        var wanted = view.placer().plan(group -> scope(group, hasFinalGroups && pair.isEmpty()));
        if (wanted.isEmpty() && hasFinalGroups) {
            // Two data groups can be merged only on the same nodes, so the smaller one moves to the other first.
            wanted = pair
                    .filter(both -> !both.isTogether() && view.isAtRest(both.from()) && view.isAtRest(both.to()))
                    .map(merges::moveToPartner)
                    .stream()
                    .toList();
        }
        var copies = new Copies();
        return wanted.stream()
                .filter(move -> isSmallRepair(move) || copies.admit(move.after()))
                .toList();
    }

    /** A missing replica of a small data group is added at once, so that a new cluster does not grow in many steps. */
    private static boolean isSmallRepair(PlacementMove move) {
        return move.nodes().containsAll(move.before().nodes()) && move.sizeBytes() < Splits.PART_BYTES_MIN;
    }

    /** The copies in progress, and the further copies that this plan has admitted. */
    private final class Copies {

        private final Set<Integer> receivers = new HashSet<>();
        private int count;

        /**
         * Counts the copies in progress. A move that is stuck, because a node or the leader is unreachable or its
         * source is damaged, is not counted, so that it does not block other moves.
         */
        Copies() {
            for (var group : view.placed) {
                if (view.state(group).hasLeader()
                        && !view.state(group).damaged()
                        && !view.state(group).isSettled(group)
                        && view.isReachable(group)) {
                    receivers.addAll(group.adding(view.state(group).members()));
                    count++;
                }
            }
        }

        /** Counts the move of a data group to this placement, if it may start now. */
        boolean admit(DataGroupPlacement next) {
            var adding = next.adding(view.state(next).members());
            if (adding.isEmpty()) {
                return true;
            }
            boolean admitted = count < COPIES_MAX && Collections.disjoint(receivers, adding);
            if (admitted) {
                receivers.addAll(adding);
                count++;
            }
            return admitted;
        }
    }

    /**
     * Returns which kinds of moves are allowed for a data group. No move is allowed while the group is being split or
     * has no leader: it could not carry out the move, and its placement must continue to name the nodes that have its
     * records.
     */
    private Optional<Scope> scope(DataGroupPlacement group, boolean balances) {
        if (!view.state(group).hasLeader() || view.placement.isSplitting(group.group())) {
            return Optional.empty();
        }
        return Optional.of(scope(balances && view.isAtRest(group)));
    }

    private Scope scope(boolean balances) {
        return balances ? Scope.BALANCE : view.placement.balancing() ? Scope.REPAIR : Scope.EMPTYING;
    }

    /**
     * Returns the next command that changes which data groups there are and which partitions they have, or that starts
     * a requested move; empty if there is nothing to do now.
     *
     * <p>The first of these that applies is chosen: retire a data group, start a requested move, continue the running
     * handover, merge, split for a request, split for the balance.
     */
    public Optional<MetadataCommand> nextCommand() {
        if (view.image.control().change() != null) {
            return Optional.empty();
        }
        var copies = new Copies();
        var requestedMoves = requests.whole().stream()
                .filter(next -> !view.placement.isSplitting(next.group()))
                .toList();
        return merges.idle()
                .<MetadataCommand>map(group -> new MetadataCommand.RetireGroup(group.group()))
                .or(() -> requestedMoves.stream()
                        // A data group that is already moving gets its new placement at once. That is also how a move
                        // is cancelled.
                        .filter(next -> !view.state(next).isSettled(current(next)) || copies.admit(next))
                        .findFirst()
                        .map(MetadataCommand.StartRequestedMove::new))
                .or(() -> view.placement.isSplitting() ? nextHandoverStep() : startHandover(requestedMoves.isEmpty()));
    }

    private DataGroupPlacement current(DataGroupPlacement next) {
        return view.placement.group(next.group()).orElseThrow();
    }

    /**
     * Returns the command that begins the next handover, or adds empty data groups.
     *
     * @param forRequests false while requested moves wait for their turn, so that few data groups exist only for them
     */
    private Optional<MetadataCommand> startHandover(boolean forRequests) {
        return merges.next(requests.groups())
                .filter(pair -> pair.to().reassignment() != null || view.isMeasured())
                .flatMap(merges::start)
                .or(() -> requests.split()
                        .filter(_ -> forRequests)
                        .map(child -> new MetadataCommand.PlaceGroups(List.of(child))))
                .or(() -> (view.isMeasured() ? splits.next() : splits.grown())
                        .filter(_ -> view.balances() && requests.groups().isEmpty())
                        .map(Splits.Split::added)
                        .filter(added -> added.getFirst()
                                .source()
                                .flatMap(view.placement::group)
                                .map(view::isAtRest)
                                .orElse(true))
                        .map(MetadataCommand.PlaceGroups::new));
    }

    private Optional<MetadataCommand> nextHandoverStep() {
        return view.placed.stream()
                .filter(_ -> view.placement.handoverStep() == null)
                .flatMap(group -> nextHandoverStep(group).stream())
                .findFirst();
    }

    /**
     * Returns the next command of a handover: a step with more partitions, or the command that marks the handover as
     * complete. Empty if the data group is not the target of a handover, or a leader is missing.
     */
    private Optional<MetadataCommand> nextHandoverStep(DataGroupPlacement target) {
        if (target.source().isEmpty() || !view.state(target).hasLeader()) {
            return Optional.empty();
        }
        var source = target.source().flatMap(view.placement::group).orElseThrow();
        if (source.isAbandoned()
                ? waitsForOtherGroup(source)
                : !view.state(source).hasLeader()) {
            return Optional.empty();
        }
        List<PartitionId> partitions = switch (target.stage()) {
            case DataGroupStage.Halving(var from) -> HandoverSteps.next(view.image, from, target.group(), false);
            case DataGroupStage.Replacing(var from) -> HandoverSteps.next(view.image, from, target.group(), true);
            case DataGroupStage.Taking(var from, var named) -> HandoverSteps.next(view.image, from, named);
            case DataGroupStage.Serving _, DataGroupStage.Abandoned _, DataGroupStage.Retired _ -> List.of();
        };
        int sourceTerm = source.stage() instanceof DataGroupStage.Abandoned(var term)
                ? term
                : view.state(source).term();
        int shift = HandoverStep.epochShift(sourceTerm, view.state(target).term());
        return Optional.of(
                partitions.isEmpty()
                        ? new MetadataCommand.PlaceGroups(List.of(target.complete()))
                        : new MetadataCommand.StartHandoverStep(new HandoverStep(
                                source.group(), target.group(), partitions, shift, source.isAbandoned())));
    }

    /**
     * Whether the surviving node of a lost data group also hosts a data group whose log is needed but can't be applied
     * yet.
     */
    private boolean waitsForOtherGroup(DataGroupPlacement lost) {
        return view.placed.stream()
                .anyMatch(other -> other.has(lost.nodes().getFirst()) && view.mayHaveUnknownPartitions(other));
    }

    /** Chooses the data groups for new partitions, see {@link DataGroupSelection#anywhere}. */
    public Outcome<DataGroupChoice> groupsFor(int replicationFactor, int partitions) {
        return new DataGroupSelection(view, requests.groups()).anywhere(replicationFactor, partitions);
    }

    /**
     * Chooses the data groups for new partitions that a client has assigned to nodes, see
     * {@link DataGroupSelection#assigned}.
     */
    public Outcome<DataGroupChoice> groupsFor(ReplicaAssignment assignment) {
        return new DataGroupSelection(view, requests.groups()).assigned(assignment.nodes());
    }

    /**
     * Returns the first placement of the data group that replaces one that has permanently lost its majority. The new
     * data group takes over all partitions of the lost one in a handover.
     *
     * @param survivor the node whose replica provides the records, which becomes the new group's only member; empty if
     *     the partitions continue without records
     * @return empty if there is no survivor and no node can get a replica
     */
    public Optional<DataGroupPlacement> replacement(DataGroupPlacement lost, Optional<Integer> survivor) {
        return Optional.of(survivor.map(List::of).orElseGet(() -> view.placer().choose(lost.replicas())))
                .filter(chosen -> !chosen.isEmpty())
                .map(chosen -> view.added(
                        view.image.dataGroups(), chosen, lost.replicas(), new DataGroupStage.Replacing(lost.group())));
    }

    /** Returns the moves and handovers that are in progress, for display. */
    public List<PlacementMove> runningMoves() {
        return view.placed.stream()
                .flatMap(group -> {
                    var members = view.state(group).members();
                    if (group.source().isPresent()) {
                        return Stream.of(addition(group));
                    }
                    return members.equals(group.nodes())
                            ? Stream.empty()
                            : Stream.of(new PlacementMove(
                                    group.on(members),
                                    group.nodes(),
                                    view.load(group.group()).sizeBytes(),
                                    "in progress"));
                })
                .toList();
    }

    /**
     * Predicts the changes that will follow those in progress if nothing else changes, for display. Of the merges and
     * the splits of skewed groups, only the next one is known.
     */
    public List<PlacementMove> laterMoves() {
        var moves = new ArrayList<>(requests.moves());
        merges.idle().ifPresent(group -> moves.add(new PlacementMove(group, List.of(), 0, "has no partitions")));
        merges.next(requests.groups()).map(merges::moveToPartner).ifPresent(moves::add);
        var loads = new HashMap<Integer, Load>();
        view.placed.forEach(group -> loads.put(group.group(), view.load(group.group())));
        var added = view.balances() ? splits.all(loads) : List.<DataGroupPlacement>of();
        added.forEach(group -> moves.add(addition(group)));
        var started = view.nodes.values().stream().map(PlacementNode::started).toList();
        var groups = Stream.concat(view.placed.stream(), added.stream()).toList();
        moves.addAll(new Placer(started, groups, number -> loads.getOrDefault(number, Load.NONE))
                .plan(group -> Optional.of(scope(view.balances()))
                        .filter(_ -> group.group() >= view.image.dataGroups()
                                || view.state(group).hasLeader())));
        return moves;
    }

    /**
     * Returns a lower bound for the duration of some moves, in ms; empty if no node that receives records has a limit.
     *
     * @param bytesPerSecond what a node may receive, by its id; 0 for no limit
     */
    public static OptionalLong copyMs(List<PlacementMove> moves, IntToLongFunction bytesPerSecond) {
        var byNode = new HashMap<Integer, Double>();
        moves.forEach(move -> move.adding().stream()
                .filter(node -> bytesPerSecond.applyAsLong(node) > 0)
                .forEach(node ->
                        byNode.merge(node, 1000.0 * move.sizeBytes() / bytesPerSecond.applyAsLong(node), Double::sum)));
        var ms = byNode.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
        return byNode.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of((long) Math.ceil(Math.max(ms.getMax(), ms.getSum() / COPIES_MAX)));
    }

    private static PlacementMove addition(DataGroupPlacement group) {
        return new PlacementMove(
                group.on(List.of()),
                group.nodes(),
                0,
                group.source()
                        .map(source -> "takes over partitions of data-" + source)
                        .orElse("is added"));
    }
}
