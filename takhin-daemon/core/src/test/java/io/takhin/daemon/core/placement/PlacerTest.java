package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.core.placement.Placer.Scope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacerTest {

    private static final long GIB = 1L << 30;

    @Test
    void movesNothingWhenThreeNodesHaveEverything() {
        assertEquals(List.of(), plan(nodes(3), List.of(group(0, 1, 2, 3), group(1, 1, 2, 3))));
    }

    @Test
    void fourMoreNodesGetTheirShareOfTwelveGroups() {
        // Given
        var groups = IntStream.range(0, 12)
                .mapToObj(number -> group(number, 1, 2, 3))
                .toList();

        // When
        var after = after(groups, plan(nodes(7), groups));

        // Then
        replicas(after).forEach((node, count) -> assertTrue(count >= 4 && count <= 6, "node " + node + ": " + count));
        assertEquals(List.of(), plan(nodes(7), after), "a balanced cluster stays as it is");
    }

    @Test
    void aLostNodeIsReplacedBeforeAnythingIsBalanced() {
        var groups = List.of(group(0, 1, 2, 3), group(1, 1, 3, 4), group(2, 2, 3, 4));

        var moves = plan(with(nodes(5), 2, State.LOST), groups).subList(0, 2);

        assertEquals(
                List.of(0, 2), moves.stream().map(move -> move.before().group()).toList());
        assertTrue(moves.stream().noneMatch(move -> move.nodes().contains(2)));
        assertTrue(moves.stream().allMatch(move -> move.nodes().size() == 3));
    }

    @Test
    void aLostNodeKeepsItsReplicaIfNoOtherCanHaveIt() {
        assertEquals(List.of(), plan(with(nodes(3), 2, State.LOST), List.of(group(0, 1, 2, 3))));
    }

    @Test
    void aNodeIsNotEmptiedAtTheCostOfAReplicaWhileAnotherOneStarts() {
        var nodes = with(with(nodes(4), 2, State.EMPTIED), 4, State.STARTING);

        assertEquals(List.of(), plan(nodes, List.of(group(0, 1, 2, 3))));
    }

    @Test
    void replicasAreInDifferentRacksIfThereAreEnough() {
        var nodes = IntStream.rangeClosed(1, 6)
                .mapToObj(id -> node(id, "rack-" + id % 3, State.USABLE, GIB))
                .toList();
        var groups = List.of(group(0, 1, 4, 2), group(1, 3, 6, 5));

        var chosen = new Placer(nodes, List.of(), _ -> new DataGroupLoad.Load(0, 0)).choose(3);
        var after = after(groups, plan(nodes, groups));

        assertEquals(3, chosen.stream().map(id -> id % 3).distinct().count());
        after.forEach(group -> assertEquals(
                3, group.nodes().stream().map(id -> id % 3).distinct().count()));
    }

    @Test
    void aSmallDiskGetsOnlyWhatFitsAndIsRelievedWhenItFillsUp() {
        // Given: groups of 10 GiB, and 15 GiB on node 4
        var groups =
                IntStream.range(0, 4).mapToObj(number -> group(number, 1, 2, 3)).toList();
        var nodes = new ArrayList<>(nodes(3));
        nodes.add(node(4, "", State.USABLE, 15 * GIB));

        // When
        var after = after(
                groups,
                new Placer(nodes, groups, _ -> new DataGroupLoad.Load(10 * GIB, 0))
                        .plan(_ -> Optional.of(Scope.BALANCE)));
        nodes.set(3, node(4, "", State.USABLE, GIB));
        var relief = new Placer(nodes, after, _ -> new DataGroupLoad.Load(14 * GIB, 0))
                .plan(_ -> Optional.of(Scope.BALANCE));

        // Then
        assertEquals(1, replicas(after).get(4));
        assertEquals(
                List.of("node 4 is nearly full"),
                relief.stream().map(PlacementMove::reason).toList());
    }

    @Test
    void aGroupKeepsFewerReplicasWhileTheClusterIsTooSmall() {
        var groups = List.of(group(0, 1, 2, 3));

        var shrunk = after(groups, plan(nodes(2), groups));
        var grown = after(shrunk, plan(nodes(3), shrunk));

        assertEquals(List.of(1, 2), shrunk.getFirst().nodes());
        assertEquals(List.of(1, 2, 3), grown.getFirst().nodes());
    }

    @Test
    void eachNodeLeadsOneGroupWhereverThatIsPossible() {
        // Taking the first free node for each group would leave none for the last one.
        var groups =
                List.of(group(0, 1, 4, 5), group(1, 2, 4, 5), group(2, 3, 4, 5), group(3, 1, 2, 3), group(4, 1, 2, 3));

        assertEquals(
                Set.of(1, 2, 3, 4, 5),
                Set.copyOf(PreferredLeaders.of(groups, List.of()).values()));
        assertEquals(
                Set.of(1, 2, 3, 4),
                Set.copyOf(PreferredLeaders.of(groups, List.of(5)).values()));
    }

    /** Years of joins, losses and growth: plans end, and leave each group whole. */
    @Test
    void plansEndAndKeepTheInvariants() {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var nodes = new ArrayList<>(nodes(5));
        var bytes = new long[30];
        List<DataGroupPlacement> groups = IntStream.range(0, 30)
                .mapToObj(number -> group(number, 1, 2, 3))
                .toList();
        for (int step = 0; step < 100; step++) {
            int next = nodes.stream().mapToInt(PlacementNode::id).max().orElse(0) + 1;
            if (nodes.size() < 4 || (random.nextBoolean() && nodes.size() < 30)) {
                nodes.add(node(next, "rack-" + random.nextInt(4), State.USABLE, 1L << 50));
            } else {
                nodes.remove(random.nextInt(nodes.size()));
            }
            Arrays.setAll(bytes, group -> bytes[group] + random.nextInt(1 << 30));
            groups = after(
                    groups,
                    new Placer(nodes, groups, group -> new DataGroupLoad.Load(bytes[group], 0))
                            .plan(_ -> Optional.of(Scope.BALANCE)));

            var what = "seed " + seed + ", step " + step;
            var again = new Placer(nodes, groups, group -> new DataGroupLoad.Load(bytes[group], 0))
                    .plan(_ -> Optional.of(Scope.BALANCE));
            assertEquals(List.of(), again, () -> what + ": the plan does not end");
            var ids = new HashSet<>(nodes.stream().map(PlacementNode::id).toList());
            for (var group : groups) {
                assertEquals(3, group.nodes().size(), () -> what + ": " + group);
                assertTrue(ids.containsAll(group.nodes()), () -> what + ": " + group);
            }
        }
    }

    private static List<PlacementMove> plan(List<PlacementNode> nodes, List<DataGroupPlacement> groups) {
        return new Placer(nodes, groups, _ -> new DataGroupLoad.Load(0, 0)).plan(_ -> Optional.of(Scope.BALANCE));
    }

    static List<PlacementNode> nodes(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> node(id, "", State.USABLE, 1L << 50))
                .toList();
    }

    static List<PlacementNode> with(List<PlacementNode> nodes, int id, State state) {
        return nodes.stream()
                .map(node -> node.id() == id ? node(id, "", state, node.freeBytes()) : node)
                .toList();
    }

    private static PlacementNode node(int id, String rack, State state, long freeBytes) {
        return new PlacementNode(new NodeAddress(id, "db" + id + ":7000"), rack, state, freeBytes);
    }

    private static DataGroupPlacement group(int number, Integer... nodes) {
        return DataGroupPlacement.initial(number, List.of(nodes), 3);
    }

    private static List<DataGroupPlacement> after(List<DataGroupPlacement> groups, List<PlacementMove> moves) {
        var after = new HashMap<Integer, DataGroupPlacement>();
        groups.forEach(group -> after.put(group.group(), group));
        moves.forEach(move -> after.put(move.before().group(), move.after()));
        return List.copyOf(after.values());
    }

    private static Map<Integer, Integer> replicas(List<DataGroupPlacement> groups) {
        var count = new HashMap<Integer, Integer>();
        groups.forEach(group -> group.nodes().forEach(node -> count.merge(node, 1, Integer::sum)));
        return count;
    }
}
