package io.takhin.daemon.core.placement;

import static io.takhin.daemon.core.placement.PlacerTest.nodes;
import static io.takhin.daemon.core.placement.PlacerTest.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.Reassignment;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.metadata.RequestedMove;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.port.Records;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementPlannerTest {

    private static final long GIB = 1L << 30;
    private static final TopicId ORDERS = new TopicId(1, 0);
    private static final List<Integer> FIRST = List.of(1, 2, 3);

    private MetadataImage image = MetadataImage.EMPTY;

    @Test
    void showsAllSplitsAndMovesAheadAndHowLongTheyTake() {
        // Given: one group of 8 GiB
        grown(1);

        // When
        var moves = planner(nodes(4), 8 * GIB).laterMoves();

        // Then: four groups of 2 GiB, of which the new node gets three
        assertEquals(
                List.of(0L, 0L, 0L, 2 * GIB, 2 * GIB, 2 * GIB),
                moves.stream().map(PlacementMove::copiedBytes).toList());
        assertEquals(OptionalLong.of(6000), PlacementPlanner.copyMs(moves, _ -> GIB));
        assertEquals(OptionalLong.of(12_000), PlacementPlanner.copyMs(moves, node -> node == 4 ? GIB / 2 : 0));
        assertEquals(OptionalLong.empty(), PlacementPlanner.copyMs(moves, _ -> 0));
    }

    @Test
    void showsTheMovesToANodeThatIsStillStarting() {
        grown(4);

        var planner = planner(with(nodes(4), 4, State.STARTING), GIB);

        assertEquals(List.of(), planner.nextMoves());
        assertFalse(planner.laterMoves().isEmpty());
        assertEquals(planner(nodes(4), GIB).laterMoves(), planner.laterMoves());
    }

    @Test
    void aNodeCopiesOneGroupAtATimeAndTheClusterTwo() {
        grown(12);

        assertEquals(1, planner(nodes(4), GIB).nextMoves().size());
        var moves = planner(nodes(12), GIB).nextMoves();
        var copying = moves.stream().flatMap(move -> move.adding().stream()).toList();
        assertEquals(2, moves.size());
        assertEquals(Set.copyOf(copying).size(), copying.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACopyFromAnIntactSourceHoldsUpRepairs(boolean damaged) {
        // Given
        grown(4);
        decide(new MetadataCommand.PlaceGroups(
                List.of(image.control().placed().getFirst().on(List.of(1, 2, 4)))));

        // When
        var planner = new PlacementPlanner(
                image,
                with(nodes(4), 3, State.LOST),
                group -> new DataGroupState(
                        true, 1, group == 0 ? List.of(1) : FIRST, DataGroupLoad.ofSize(GIB), damaged && group == 0));

        // Then
        assertEquals(damaged ? 1 : 0, planner.nextMoves().size());
    }

    @Test
    void movesToALostNodeAreRedirected() {
        // Given
        grown(5);
        var placed = image.control().placed();
        decide(new MetadataCommand.PlaceGroups(
                List.of(placed.get(0).on(List.of(1, 2, 4)), placed.get(1).on(List.of(1, 3, 4)))));

        // When
        var moves = planner(with(nodes(5), 4, State.LOST), GIB).nextMoves();

        // Then
        assertEquals("replaces node 4", moves.getFirst().reason());
        assertTrue(moves.stream().noneMatch(move -> move.nodes().contains(4)));
    }

    @Test
    void movesToALostNodeThatIsBeingRemovedDoNotHoldUpTheirOwnRepair() {
        // Given: as many moves to node 4 as may run at a time
        grown(5);
        var placed = image.control().placed();
        decide(new MetadataCommand.PlaceGroups(
                List.of(placed.get(0).on(List.of(1, 2, 4)), placed.get(1).on(List.of(1, 2, 4)))));

        // When: node 3, which they leave, is being emptied too, so node 5 has to copy them
        var moves = planner(with(with(nodes(5), 3, State.EMPTIED), 4, State.EMPTIED_UNREACHABLE), GIB)
                .nextMoves();

        // Then
        assertEquals(
                List.of(List.of(1, 2, 5)),
                moves.stream().map(PlacementMove::nodes).toList());
    }

    @Test
    void afterAReassignmentOnlyLostNodesAreReplacedUntilBalancingIsAskedFor() {
        // Given
        grown(4);
        reassign(0, List.of(3, 2, 1));

        // Then
        assertEquals(List.of(), planner(nodes(4), GIB).nextMoves());
        assertEquals(3, PreferredLeaders.of(image.control().placed(), List.of()).get(0));
        assertFalse(planner(with(nodes(4), 1, State.LOST), GIB).nextMoves().isEmpty());

        // When
        decide(new MetadataCommand.Balance(true, null));

        // Then
        assertFalse(planner(nodes(4), GIB).nextMoves().isEmpty());
    }

    @Test
    void aStoppedClusterOnlyEmptiesNodes() {
        grown(4);
        decide(new MetadataCommand.Balance(false, null));

        assertEquals(List.of(), planner(with(nodes(4), 1, State.LOST), GIB).nextMoves());
        assertFalse(planner(with(nodes(4), 1, State.EMPTIED), GIB).nextMoves().isEmpty());
    }

    @Test
    void anOutdatedPlanDoesNotUndoAReassignment() {
        grown(4);
        var planned = planner(nodes(4), GIB).nextMoves().getFirst().after();
        reassign(planned.group(), List.of(5, 1, 2));

        var decision = MetadataMachine.decide(image, new MetadataCommand.PlaceGroups(List.of(planned)));

        assertInstanceOf(Decision.Rejected.class, decision);
    }

    @Test
    void refusesATopicWithMoreReplicasThanNodesAreReachable() {
        grown(5);

        var outcome = planner(with(nodes(5), 5, State.UNREACHABLE), 0).groupsFor(5, 1);

        assertEquals(Rejection.Reason.INVALID_REPLICATION_FACTOR, Records.refused(outcome));
    }

    @Test
    void aTopicWithFiveReplicasKeepsThemWhenItsDataGroupGetsAPlacement() {
        format(1, 5);
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", 1, List.of(1, 2, 3, 4, 5)));

        assertEquals(5, image.control().placed().getFirst().replicas());
    }

    @Test
    void addedPartitionsGetAsManyReplicasAsTheOthersHave() {
        // Given: a topic from the time when the cluster had one node, and groups with one replica
        format(1, 1);
        grow();
        decide(new MetadataCommand.PlaceGroups(
                Records.done(planner(nodes(4), 0).groupsFor(1, 4)).added()));

        // When
        decide(new MetadataCommand.AddPartitions(ORDERS, 20));

        // Then
        assertEquals(Set.of(0), Set.copyOf(image.topic(ORDERS).orElseThrow().groups()));
    }

    /** Starts the move of a data group that a client has requested for all of its partitions. */
    private void reassign(int group, List<Integer> nodes) {
        decide(new MetadataCommand.RequestMoves(image.partitionsOf(group)
                .map(id -> RequestedMove.of(id, ReplicaTarget.on(nodes)))
                .toList()));
        var placement = image.control().placed(group).orElseThrow();
        decide(new MetadataCommand.StartRequestedMove(
                placement.on(nodes).with(nodes.size(), new Reassignment(nodes, FIRST))));
    }

    /** Three nodes that have all groups, when the fourth one has been added. */
    private void grown(int groups) {
        format(groups, 3);
        grow();
    }

    private void format(int groups, int replicationFactor) {
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", groups));
        decide(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        decide(new MetadataCommand.CreateTopic(ORDERS, "orders", 12, replicationFactor, Map.of(), 0, null));
    }

    private void grow() {
        var before = membership(3);
        decide(new MetadataCommand.FormatCluster(image.clusterId(), image.dataGroups(), FIRST));
        decide(new MetadataCommand.StartChange(
                new MembershipChange("c", "add-voter 4", List.of(membership(4)), 0, before, before, false, 0), ""));
        decide(new MetadataCommand.AdvanceChange("c", 0, false));
    }

    private static Membership membership(int voters) {
        return new Membership(nodes(voters).stream().map(PlacementNode::address).toList(), List.of());
    }

    private void decide(MetadataCommand command) {
        image = image.with(assertInstanceOf(Decision.Accepted.class, MetadataMachine.decide(image, command))
                .events());
    }

    private PlacementPlanner planner(List<PlacementNode> nodes, long groupBytes) {
        return new PlacementPlanner(
                image, nodes, _ -> new DataGroupState(true, 1, FIRST, DataGroupLoad.ofSize(groupBytes), false));
    }
}
