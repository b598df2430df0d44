package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.placement.PlacementNode.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Chooses the nodes of data groups. Pure: the same input gives the same plan. Each move is planned as if those before
 * it were complete, so an instance makes one plan.
 *
 * <p>Replicas of a group are on different nodes with enough free space, and in different racks as far as there are
 * enough. The qualifying node with the least load is chosen. A tie goes to the node that completes a set of nodes that
 * another group already uses: with few different sets, the loss of several nodes at once is less likely to hit a
 * majority of any group (Cidon et al., "Copysets", 2013).
 */
final class Placer {

    /**
     * A replica is moved for balance only if that reduces the difference between the loads of the two nodes by more
     * than this fraction of the source node's load.
     */
    private static final double GAIN_MIN = 0.1;

    /**
     * A node's load is the bytes that it stores, plus the bytes recently written to it, plus this many bytes for each
     * replica. The last part distributes empty data groups too, and with them leaders and future records.
     */
    static final long GROUP_BYTES = 64 << 20;

    /** Replicas move off a node while less than this fraction of its space is free. */
    private static final double FREE_MIN = 0.1;

    /** A move that is not a repair must leave at least this fraction of the target node's space free. */
    private static final double FREE_WANTED = 0.2;

    /** Maximum number of replicas that a plan moves. */
    private static final int STEPS_MAX = 2000;

    /**
     * The kinds of moves that a plan may contain for a data group. Each scope also allows the moves of those before it.
     */
    enum Scope {
        /** Adds missing replicas, and moves replicas off nodes that are being emptied or have left the cluster. */
        EMPTYING,
        /** Replaces lost nodes. */
        REPAIR,
        /** Removes surplus replicas, and distributes the others over racks and nodes. */
        BALANCE
    }

    private final Map<Integer, PlacementNode> nodes = new TreeMap<>();
    private final Map<Integer, DataGroupPlacement> groups = new TreeMap<>();
    private final IntFunction<DataGroupLoad.Load> loads;
    private final Map<Integer, Long> stored = new HashMap<>();
    private final Map<Integer, Long> weights = new HashMap<>();
    private final Map<List<Integer>, Integer> sets = new HashMap<>();

    /** The space of each node for records, used or not. */
    private final Map<Integer, Double> capacity = new HashMap<>();

    /** Plans for the voters of a cluster; {@code loads} returns the load of a data group by its number. */
    Placer(
            Collection<PlacementNode> nodes,
            Collection<DataGroupPlacement> groups,
            IntFunction<DataGroupLoad.Load> loads) {
        this.loads = loads;
        nodes.forEach(node -> this.nodes.put(node.id(), node));
        groups.forEach(this::put);
        nodes.forEach(node -> capacity.put(node.id(), (double) node.freeBytes() + stored(node.id())));
    }

    /**
     * Records the placement of a new data group, or replaces that of a known one, and updates the loads of the nodes.
     */
    void put(DataGroupPlacement group) {
        var before = groups.put(group.group(), group);
        if (before != null) {
            count(before, -1);
        }
        count(group, 1);
    }

    private void count(DataGroupPlacement group, int sign) {
        for (int node : group.nodes()) {
            stored.merge(node, sign * bytes(group), Long::sum);
            weights.merge(node, sign * weight(group), Long::sum);
        }
        sets.merge(group.nodes(), sign, Integer::sum);
    }

    /**
     * One move for each group that changes, the most urgent ones first.
     *
     * @param scopes what may change in each group; empty for nothing
     */
    List<PlacementMove> plan(Function<DataGroupPlacement, Optional<Scope>> scopes) {
        var allowed = new HashMap<Integer, Scope>();
        groups.values().forEach(group -> scopes.apply(group).ifPresent(scope -> allowed.put(group.group(), scope)));
        var moves = new LinkedHashMap<Integer, PlacementMove>();
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            var step = next(allowed);
            if (step.isEmpty()) {
                break;
            }
            put(step.get().after());
            moves.merge(
                    step.get().before().group(),
                    step.get(),
                    (first, last) ->
                            new PlacementMove(first.before(), last.nodes(), first.sizeBytes(), first.reason()));
        }
        return moves.values().stream()
                .filter(move -> !move.nodes().equals(move.before().nodes()))
                .toList();
    }

    private Optional<PlacementMove> next(Map<Integer, Scope> allowed) {
        Function<Scope, Stream<DataGroupPlacement>> within = scope -> groups.values().stream()
                .filter(group -> allowed.containsKey(group.group())
                        && allowed.get(group.group()).compareTo(scope) >= 0);
        return first(within.apply(Scope.REPAIR), group -> replacement(group, this::isLost))
                .or(() -> first(within.apply(Scope.EMPTYING), this::missing))
                .or(() -> first(
                        within.apply(Scope.EMPTYING),
                        group -> replacement(group, node -> isEmptied(node) || !nodes.containsKey(node))))
                .or(() -> first(within.apply(Scope.BALANCE), this::surplus))
                .or(() -> first(within.apply(Scope.BALANCE), this::spreading))
                .or(() -> balancing(within.apply(Scope.BALANCE).toList()));
    }

    private static <T> Optional<PlacementMove> first(Stream<T> choices, Function<T, Optional<PlacementMove>> move) {
        return choices.map(move).flatMap(Optional::stream).findFirst();
    }

    /** The nodes for a new group; fewer if not enough are reachable. */
    List<Integer> choose(int count) {
        var chosen = new ArrayList<Integer>();
        while (chosen.size() < count) {
            var next = best(chosen, node -> (is(node, State.USABLE) || is(node, State.STARTING)) && fits(node, 0, 0));
            if (next.isEmpty()) {
                break;
            }
            chosen.add(next.get());
        }
        return chosen;
    }

    /**
     * The nodes of a data group with another replication factor; fewer if not enough are usable now. Replicas on nodes
     * that are not usable are removed first.
     */
    List<Integer> resized(DataGroupPlacement group, int count) {
        var next = group;
        while (next.nodes().size() > count) {
            next = next.on(without(next, spare(next)));
        }
        while (next.nodes().size() < count) {
            var added = target(next, next.nodes(), 0);
            if (added.isEmpty()) {
                break;
            }
            next = next.on(with(next.nodes(), added.get()));
        }
        return next.nodes();
    }

    /** Whether a move that is no repair goes to usable nodes with enough free space, and to no fewer racks. */
    boolean allows(PlacementMove move) {
        return racks(move.nodes()) >= racks(move.before().nodes())
                && move.nodes().stream().allMatch(node -> is(node, State.USABLE))
                && move.adding().stream().allMatch(node -> fits(node, move.sizeBytes(), FREE_WANTED));
    }

    /** Whether a node is lost. A node that is not a voter any more counts as lost too. */
    private boolean isLost(int node) {
        return !nodes.containsKey(node) || is(node, State.LOST);
    }

    private boolean isEmptied(int node) {
        return is(node, State.EMPTIED) || is(node, State.EMPTIED_UNREACHABLE);
    }

    private boolean is(int node, State state) {
        return nodes.containsKey(node) && nodes.get(node).state() == state;
    }

    /**
     * Replaces one node of a data group that is lost or being emptied. If there is no node to replace it, the group
     * shrinks only if that node is being emptied or is no longer a voter, and no other node can become usable. A node
     * that is merely lost stays in the placement: if it returned after its removal, it would have to copy everything
     * again.
     */
    private Optional<PlacementMove> replacement(DataGroupPlacement group, IntPredicate leaves) {
        return first(group.nodes().stream().filter(leaves::test), gone -> {
            var rest = without(group, gone);
            if (rest.size() >= group.replicas()) {
                return move(group, rest, "leaves node " + gone);
            }
            boolean shrinks = !is(gone, State.LOST)
                    && !rest.isEmpty()
                    && nodes.keySet().stream().allMatch(node -> group.has(node) || isLost(node) || isEmptied(node));
            return target(group, rest, 0)
                    .flatMap(to -> move(group, with(rest, to), "replaces node " + gone))
                    .or(() -> shrinks ? move(group, rest, "no other node can replace node " + gone) : Optional.empty());
        });
    }

    private Optional<PlacementMove> missing(DataGroupPlacement group) {
        int has = group.nodes().size();
        return has >= group.replicas()
                ? Optional.empty()
                : target(group, group.nodes(), 0)
                        .flatMap(to -> move(
                                group,
                                with(group.nodes(), to),
                                "has " + has + " of " + group.replicas() + " replicas"));
    }

    /** Removes one replica of a group that has more than it needs. */
    private Optional<PlacementMove> surplus(DataGroupPlacement group) {
        int has = group.nodes().size();
        return has <= group.replicas()
                ? Optional.empty()
                : move(group, without(group, spare(group)), "has " + has + " replicas and needs " + group.replicas());
    }

    /**
     * The node that a data group needs least. In order of preference: a node that is unreachable or leaving, a node
     * that is starting or can't lead, a node that shares its rack with another replica, the node with the highest load.
     */
    private int spare(DataGroupPlacement group) {
        return Collections.max(
                group.nodes(),
                Comparator.comparing((Integer node) -> !is(node, State.USABLE) && !is(node, State.STARTING))
                        .thenComparing(node -> !is(node, State.USABLE))
                        .thenComparingInt(node -> racks(without(group, node)))
                        .thenComparingLong(this::load));
    }

    /** Moves one replica to a rack in which the data group has no replica. */
    private Optional<PlacementMove> spreading(DataGroupPlacement group) {
        int racks = racks(group.nodes());
        var doubled = group.nodes().stream()
                .filter(node -> racks(without(group, node)) == racks)
                .max(Comparator.comparingLong(this::load));
        return doubled.flatMap(from -> target(group, without(group, from), FREE_WANTED)
                .map(to -> with(without(group, from), to))
                .filter(after -> racks(after) > racks)
                .flatMap(after -> move(group, after, "has several replicas in rack " + rack(from))));
    }

    /** Moves one replica off a node whose disk is nearly full, or from a loaded node to one with less load. */
    private Optional<PlacementMove> balancing(List<DataGroupPlacement> movable) {
        var largestFirst = movable.stream()
                .sorted(Comparator.comparingLong(this::bytes).reversed())
                .toList();
        var byLoad = nodes.keySet().stream()
                .sorted(Comparator.comparingLong(this::load).reversed());
        return first(
                byLoad,
                from -> first(largestFirst.stream().filter(group -> group.has(from)), group -> relief(group, from)));
    }

    private Optional<PlacementMove> relief(DataGroupPlacement group, int from) {
        var rest = without(group, from);
        return target(group, rest, FREE_WANTED)
                .filter(to -> racks(with(rest, to)) >= racks(group.nodes()))
                .flatMap(to -> {
                    if (!fits(from, 0, FREE_MIN) && bytes(group) > 0) {
                        return move(group, with(rest, to), "node " + from + " is nearly full");
                    }
                    long difference = load(from) - load(to);
                    long after = Math.abs(difference - 2 * weight(group));
                    return difference - after > GAIN_MIN * load(from)
                            ? move(group, with(rest, to), "balances node " + from)
                            : Optional.empty();
                });
    }

    private Optional<PlacementMove> move(DataGroupPlacement group, List<Integer> to, String reason) {
        return Optional.of(new PlacementMove(group, to, bytes(group), reason));
    }

    /**
     * Returns the best node for another replica of a data group whose remaining replicas are on {@code others}. At
     * least the fraction {@code free} of the node's space must stay free.
     */
    private Optional<Integer> target(DataGroupPlacement group, List<Integer> others, double free) {
        return best(others, node -> is(node, State.USABLE) && !group.has(node) && fits(node, bytes(group), free));
    }

    private boolean fits(int node, long more, double free) {
        return stored(node) + more < (1 - free) * capacity.getOrDefault(node, 0.0);
    }

    private Optional<Integer> best(List<Integer> others, IntPredicate qualifies) {
        return nodes.keySet().stream()
                .filter(node -> !others.contains(node) && qualifies.test(node))
                .min(Comparator.comparingLong((Integer node) -> others.stream()
                                .filter(other -> rack(other).equals(rack(node)))
                                .count())
                        .thenComparingLong(this::load)
                        .thenComparingInt(node -> -sets.getOrDefault(with(others, node), 0)));
    }

    private long bytes(DataGroupPlacement group) {
        return loads.apply(group.group()).sizeBytes();
    }

    private long weight(DataGroupPlacement group) {
        return loads.apply(group.group()).weight() + GROUP_BYTES;
    }

    private long stored(int node) {
        return stored.getOrDefault(node, 0L);
    }

    private long load(int node) {
        return weights.getOrDefault(node, 0L);
    }

    /** The rack of a node. A node without a rack counts as a rack of its own. */
    private String rack(int id) {
        var node = nodes.get(id);
        return node == null || node.rack().isEmpty() ? "of node " + id : node.rack();
    }

    /** The number of different racks of some nodes. */
    int racks(List<Integer> some) {
        return (int) some.stream().map(this::rack).distinct().count();
    }

    private static List<Integer> with(List<Integer> some, int node) {
        return Stream.concat(some.stream(), Stream.of(node)).sorted().toList();
    }

    private static List<Integer> without(DataGroupPlacement group, int gone) {
        return group.nodes().stream().filter(node -> node != gone).toList();
    }
}
