package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.placement.MetadataVotes.Node;
import io.takhin.daemon.core.placement.MetadataVotes.Presence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster is written as the rack of each node from 1 on, with - for no rack. */
class MetadataVotesTest {

    @ParameterizedTest
    @CsvSource({
        "aaabc, 4, '[2, 3]'",
        "aaabc, 3, '[1, 2]'",
        "aabc, 1, [2]",
        "aaabbc, 6, [3]",
        "aabbc, 1, []",
        "aaabbbc, 1, []",
        "abc, 1, []",
        "aaabb, 1, []",
        "aaab-, 1, []",
        "-----, 1, []"
    })
    void takesVotesOnlyFromARackThatHasHalfOfThemAndNeverFromTheLeader(String racks, int leader, String standbys) {
        assertEquals(
                standbys,
                standbys(settle(cluster(racks, Set.of(), Set.of()), leader)).toString());
    }

    @ParameterizedTest
    @CsvSource({"1, '[1, 3]'", "2, '[2, 3]'", "5, []"})
    void replacesAnAbsentVoterFromItsRackOrElseLetsAllVote(int absent, String standbys) {
        // When
        var settled = settle(cluster("aaabc", Set.of(2, 3), Set.of(absent)), 4);

        // Then
        assertEquals(standbys, standbys(settled).toString());
    }

    @Test
    void takesTheVoteOfAnAbsentNodeBeforeItsStandbyGetsOne() {
        // When
        var next = new MetadataVotes(cluster("aaabc", Set.of(2, 3), Set.of(1)), 4).next();

        // Then: with four voters of which one is absent, the majority would depend on the standby at once
        assertEquals(Optional.of(1), next.map(Node::id));
    }

    @Test
    void changesNothingWhenTheLargeRackIsLost() {
        assertEquals(Optional.empty(), new MetadataVotes(cluster("aaabc", Set.of(2, 3), Set.of(1, 2, 3)), 4).next());
    }

    @Test
    void changesNothingWhileANodeHasJustStoppedAnswering() {
        // Given
        var nodes = new ArrayList<>(cluster("aaab", Set.of(), Set.of()));
        nodes.add(new Node(5, "c", true, Presence.SILENT));

        // Then
        assertEquals(Optional.empty(), new MetadataVotes(nodes, 1).next());
    }

    @ParameterizedTest
    @CsvSource({"aabc", "aaabc", "aabbc", "aaaabc", "aaabbc", "aaabcd", "aaaabbc"})
    void keepsAMajorityFromEveryStateAndEndsWithNoRackThatHoldsIt(String racks) {
        int subsets = 1 << racks.length();
        for (int state = 0; state < subsets * subsets; state++) {
            // Given
            var start = cluster(racks, ids(state % subsets), ids(state / subsets));
            var leader = start.stream()
                    .filter(node -> node.votes() && isPresent(node))
                    .findFirst();
            if (leader.isEmpty() || !hasMajority(start, "")) {
                continue;
            }

            // When
            var end = settle(start, leader.get().id());

            // Then
            if (end.stream().allMatch(MetadataVotesTest::isPresent)) {
                assertTrue(end.stream().allMatch(node -> hasMajority(end, node.rack())), end::toString);
            }
        }
    }

    /** Takes all steps, and checks that each leaves a majority of present voters. */
    private static List<Node> settle(List<Node> start, int leader) {
        var nodes = new ArrayList<>(start);
        for (int step = 0; step <= nodes.size(); step++) {
            var next = new MetadataVotes(nodes, leader).next();
            if (next.isEmpty()) {
                return nodes;
            }
            var node = next.get();
            nodes.set(node.id() - 1, new Node(node.id(), node.rack(), !node.votes(), node.presence()));
            assertTrue(hasMajority(nodes, ""), () -> start + " became " + nodes);
        }
        throw new AssertionError("the votes do not settle: " + start);
    }

    private static boolean hasMajority(List<Node> nodes, String lostRack) {
        var voters = nodes.stream().filter(Node::votes).toList();
        return voters.stream()
                        .filter(node -> isPresent(node) && !node.rack().equals(lostRack))
                        .count()
                > voters.size() / 2;
    }

    private static boolean isPresent(Node node) {
        return node.presence() == Presence.PRESENT;
    }

    private static List<Integer> standbys(List<Node> nodes) {
        return nodes.stream().filter(node -> !node.votes()).map(Node::id).toList();
    }

    private static Set<Integer> ids(int bits) {
        return IntStream.rangeClosed(1, 8)
                .filter(id -> (bits >> (id - 1) & 1) == 1)
                .boxed()
                .collect(Collectors.toSet());
    }

    private static List<Node> cluster(String racks, Set<Integer> standbys, Set<Integer> absent) {
        return IntStream.rangeClosed(1, racks.length())
                .mapToObj(id -> new Node(
                        id,
                        racks.substring(id - 1, id).replace("-", ""),
                        !standbys.contains(id),
                        absent.contains(id) ? Presence.ABSENT : Presence.PRESENT))
                .toList();
    }
}
