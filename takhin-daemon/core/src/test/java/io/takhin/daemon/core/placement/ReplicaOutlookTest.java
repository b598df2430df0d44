package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import io.takhin.daemon.core.placement.PlacementNode.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One data group in a cluster whose nodes, from 1 on, are written as letters: usable, down, lost, emptied, and full.
 * The moves are those of the real {@link Placer}.
 */
class ReplicaOutlookTest {

    @ParameterizedTest
    @CsvSource({"uuuuu, 12, true", "uuuuu, 123, false", "uduuu, 123, true", "uuuuu, 23, false", "udduu, 123, false"})
    void knowsWhetherADataGroupNeedsANodeForItsMajority(String nodes, String members, boolean needs) {
        assertEquals(needs, outlook(nodes, members).groups().getFirst().needs(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        duuuu | 1     | has lost 1 of its 1 replicas: start node 1, or if its disk is lost, run takhin recover
        duuuu | 12    | has lost 1 of its 2 replicas: start node 1, or if its disk is lost, run takhin recover
        dduuu | 123   | has lost 2 of its 3 replicas: start node 1 or node 2, or if their disks are lost, run takhin recover
        ddddu | 12345 | has lost 4 of its 5 replicas: start 2 of node 1, node 2, node 3, node 4, or if their disks are lost, run takhin recover
        """)
    void saysHowManyNodesALostDataGroupNeedsAndHowItIsRecovered(String nodes, String members, String text) {
        // When
        var outlook = outlook(nodes, members);

        // Then
        assertEquals(List.of("data-0 " + text), texts(outlook.lostMajoritiesOn(1)));
        assertEquals("data-0 " + text, outlook.obstaclesToBalance().getFirst().text());
        assertEquals(0, outlook.tolerance());
    }

    @ParameterizedTest
    @CsvSource({
        "euuuu, 1, 0, 0",
        "euuuu, 12, 0, 0",
        "euuuu, 123, 1, 1",
        "euu, 123, 1, 0",
        "euuuu, 12345, 2, 1",
        "euuuuu, 12345, 2, 2",
        "eduuu, 123, 0, 0"
    })
    void knowsTheToleranceBeforeAndAfterANodeIsEmptied(String nodes, String members, int before, int after) {
        // When
        var outlook = outlook(nodes, members);

        // Then
        assertEquals(List.of(before, after), List.of(outlook.tolerance(), outlook.toleranceAfterEmptying(0)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        euuuu | 1     |
        euuuu | 123   |
        euuuu | 12345 |
        eluuu | 123   |
        eeuuu | 12345 |
        eduuu | 123   | data-0 can't leave node 1 while node 2 is unreachable
        euud  | 123   | data-0 can't leave node 1 while node 4 is unreachable
        euuul | 12345 | data-0 can't leave node 1 while node 5 is unreachable
        euuf  | 123   | data-0 can't leave node 1, because no other node has room
        """)
    void saysWhatKeepsAReplicaOnANode(String nodes, String members, @Nullable String problem) {
        assertEquals(
                Stream.ofNullable(problem).toList(),
                outlook(nodes, members).obstaclesToEmptying(1).stream()
                        .map(Obstacle::problem)
                        .toList());
    }

    @Test
    void doesNotAdviseJustStartingNodesThatARecoveryHasLeftOut() {
        // Given
        var placement = DataGroupPlacement.initial(0, List.of(1, 2, 3), 3);

        // When
        var lost = ReplicaSet.of(placement, placement.nodes(), id -> id == 3, id -> id == 3)
                .lostMajority();

        // Then
        assertTrue(lost.orElseThrow().nextStep().equals("run takhin recover"), lost::toString);
    }

    @Test
    void warnsOfMissingReplicasUnlessANodeJoins() {
        // When
        var outlook = outlook("euuuu", "12345");

        // Then
        assertEquals(
                List.of("data-0 will have only 4 of 5 replicas: add a node with takhin add-voter"),
                texts(outlook.underReplicatedAfterEmptying(0)));
        assertEquals(List.of(), outlook.underReplicatedAfterEmptying(1));
        assertEquals(2, outlook.toleranceAfterEmptying(1));
    }

    @ParameterizedTest
    @CsvSource({"abbcc, true", "abbbb, true", "aabbc, false", "abcdd, false", "aaaaa, false"})
    void warnsIfTheRemovalOfNodeOneLeavesTooFewRacks(String racks, boolean warns) {
        // Given
        var nodes = IntStream.rangeClosed(1, racks.length())
                .mapToObj(
                        id -> new PlacementNode(node(id, 'u').address(), racks.substring(id - 1, id), State.USABLE, 0))
                .toList();

        // When
        var found = new ReplicaOutlook(List.of(), _ -> true, _ -> true, nodes, List::of).vacatedRacks(List.of(1));

        // Then
        assertEquals(warns, found.toString().contains("rack a will have no nodes"), found::toString);
    }

    @Test
    void callsReplicasDistributedOnlyIfNothingIsMissing() {
        assertEquals(List.of(), outlook("uuuuu", "123").obstaclesToBalance());
        assertEquals(List.of(), outlook("uuuuu", "1", 3).obstaclesToBalance());
        assertEquals(
                List.of("node 2 is unreachable: start it, or if it is lost, run takhin remove-server 2"),
                texts(outlook("uduuu", "123").obstaclesToBalance()));
        assertEquals(List.of(), outlook("uuuu", "1234", 5).obstaclesToBalance(), "health warns of too few nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "uuuuu, 1, move its replicas as well: takhin node drain 1 --data",
        "uuuuu, 12, run takhin node undrain 2",
        "uuduu, 123, run takhin node undrain 2",
        "uuuuu, 123,"
    })
    void saysHowALeaderGetsASuccessorWhileNodeTwoIsDrained(String nodes, String members, @Nullable String nextStep) {
        // When
        var obstacle = outlook(nodes, members).groups().getFirst().noSuccessor(1, List.of(2));

        // Then
        assertEquals(Optional.ofNullable(nextStep), obstacle.map(Obstacle::nextStep));
    }

    private static List<String> texts(List<Obstacle> obstacles) {
        return obstacles.stream().map(Obstacle::text).toList();
    }

    private static ReplicaOutlook outlook(String states, String members) {
        return outlook(states, members, members.length());
    }

    private static ReplicaOutlook outlook(String states, String members, int replicas) {
        var nodes = IntStream.rangeClosed(1, states.length())
                .mapToObj(id -> node(id, states.charAt(id - 1)))
                .toList();
        var placement = DataGroupPlacement.initial(
                0, members.chars().mapToObj(id -> id - '0').toList(), replicas);
        var group =
                ReplicaSet.of(placement, placement.nodes(), id -> "dl".indexOf(states.charAt(id - 1)) < 0, _ -> true);
        var moves = new Placer(nodes, List.of(placement), _ -> Load.NONE).plan(_ -> Optional.of(Placer.Scope.REPAIR));
        return new ReplicaOutlook(List.of(group), _ -> true, _ -> group.tolerance() >= 0, nodes, () -> moves);
    }

    private static PlacementNode node(int id, char letter) {
        var state = switch (letter) {
            case 'd' -> State.UNREACHABLE;
            case 'l' -> State.LOST;
            case 'e' -> State.EMPTIED;
            default -> State.USABLE;
        };
        return new PlacementNode(new NodeAddress(id, "db" + id + ":7000"), "", state, letter == 'f' ? 0 : 1L << 40);
    }
}
