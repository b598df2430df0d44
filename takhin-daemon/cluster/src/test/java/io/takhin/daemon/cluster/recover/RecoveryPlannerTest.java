package io.takhin.daemon.cluster.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.SurvivingLogs;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.RecoveryEpoch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecoveryPlannerTest {

    private static final List<Integer> VOTERS = List.of(1, 2, 3, 4, 5);
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final NodeSurvey.Replica ORDERS =
            new NodeSurvey.Replica(0, "orders", new PartitionId(new TopicId(1, 2), 0));

    private static RaftMember member(int id) {
        return new RaftMember(id, "db" + id + ":7000");
    }

    /** A node of five with both Raft logs at an index. It is a voter of data-0 if it is one of the first three. */
    private static NodeSurvey node(
            int id, long index, RecoveryEpoch epoch, List<String> led, NodeSurvey.Replica... damaged) {
        return new NodeSurvey(
                member(id),
                epoch,
                false,
                true,
                VOTERS.stream().map(RecoveryPlannerTest::member).toList(),
                List.of(),
                List.of(),
                Map.of(
                        RaftGroupIds.METADATA,
                        new SurvivingLogs.Log(id, 2, index, VOTERS, true, false),
                        "data-0",
                        new SurvivingLogs.Log(id, 2, index, REPLICAS, true, false)),
                led,
                List.of(new NodeSurvey.Placed(DataGroupPlacement.initial(0, REPLICAS, 3), 1, false)),
                List.of(damaged));
    }

    private static NodeSurvey node(int id, long index, NodeSurvey.Replica... damaged) {
        return node(id, index, RecoveryEpoch.FIRST, List.of(), damaged);
    }

    /** The same node, which knows of a data-1 on the lost node 5 that takes partitions from data-0. */
    private static NodeSurvey withLostTarget(NodeSurvey node, DataGroupStage stage) {
        boolean replacing = stage instanceof DataGroupStage.Replacing;
        var source = new NodeSurvey.Placed(node.groups().getFirst().placement(), 1, true);
        var target = new NodeSurvey.Placed(
                DataGroupPlacement.added(1, List.of(new NodeAddress(5, "db5:7000")), 3, stage), 1, replacing);
        return new NodeSurvey(
                node.node(),
                node.epoch(),
                false,
                true,
                node.voters(),
                List.of(),
                List.of(),
                node.logs(),
                node.led(),
                replacing ? List.of(target) : List.of(source, target),
                node.damaged());
    }

    @Test
    void aLearnerContinuesTheMetadataOnlyIfItsLogIsAhead() {
        assertEquals(
                1,
                new RecoveryPlanner(List.of(node(1, 7), node(6, 7)), 6).source().id());
        assertEquals(
                6,
                new RecoveryPlanner(List.of(node(1, 7), node(6, 8)), 6).source().id());
    }

    @Test
    void theSourceOfAHandoverIsReplacedIfItsTargetIsLost() {
        var stage = new DataGroupStage.Halving(0);

        var planner =
                new RecoveryPlanner(List.of(withLostTarget(node(1, 7), stage), withLostTarget(node(2, 7), stage)), 1);

        assertEquals(
                List.of("data-0", "data-1"),
                planner.lostGroups().stream().map(lost -> lost.group().name()).toList());
    }

    @Test
    void theDamageOfAnUnfinishedReplacementIsThatOfItsSource() {
        var planner =
                new RecoveryPlanner(List.of(withLostTarget(node(1, 7, ORDERS), new DataGroupStage.Replacing(0))), 1);

        assertEquals(Set.of(ORDERS.id()), planner.lostGroups().getFirst().damaged());
    }

    @Test
    void theNewestLogChangesItsEpochLastAndIsTheOnlyVoter() {
        // When
        var switches = new RecoveryPlanner(List.of(node(1, 7), node(2, 9)), 1).switches();

        // Then
        assertEquals(
                List.of(1, 2), switches.stream().map(each -> each.node().id()).toList());
        assertNull(switches.getFirst().recovery().members());
        assertEquals(member(2), switches.getLast().recovery().members().voter());
    }

    @Test
    void anInterruptedRecoveryContinuesInItsEpoch() {
        // Given
        var epoch = new RecoveryEpoch(1, List.of(1, 2));

        // When
        var switches = new RecoveryPlanner(List.of(node(1, 7, epoch, List.of()), node(2, 9)), 1).switches();

        // Then
        assertEquals(
                List.of(epoch),
                switches.stream().map(each -> each.recovery().epoch()).toList());
    }

    @Test
    void aLostNodeHasReturnedIfAnotherRecoveryHasCountedOnItSinceThePlan() {
        // Given
        var planner = new RecoveryPlanner(
                List.of(node(1, 7, new RecoveryEpoch(1, List.of(1, 2, 3)), List.of()), node(2, 7)), 1);

        // When, Then
        assertEquals(List.of("3"), planner.returned(planInEpoch(0), List.of()));
        assertEquals(List.of(), planner.returned(planInEpoch(1), List.of()));
        assertEquals(List.of("4"), planner.returned(planInEpoch(1), List.of(4)));
    }

    private static ClusterRecover.Plan planInEpoch(int epoch) {
        return new ClusterRecover.Plan(
                List.of("1", "2"),
                List.of("3", "4", "5"),
                new ClusterRecover.MetadataLog("1", 7, epoch, false),
                List.of());
    }

    @Test
    void aNodeThatWasLostAfterItChangedItsEpochIsExcluded() {
        var interrupted = new RecoveryEpoch(1, List.of(1, 2));

        assertTrue(new RecoveryEpoch(1, List.of(1)).excludes(2, interrupted));
        assertFalse(interrupted.excludes(2, RecoveryEpoch.FIRST));
        assertFalse(interrupted.excludes(6, interrupted), "it was added later");
    }

    @Test
    void aDataGroupWithItsMajorityIsKeptButIsNotRecoveredUntilItHasALeader() {
        var leaderless = new RecoveryPlanner(List.of(node(1, 7), node(2, 7)), 1);
        var led = new RecoveryPlanner(List.of(node(1, 7, RecoveryEpoch.FIRST, List.of("data-0")), node(2, 7)), 1);

        assertEquals(List.of(), leaderless.lostGroups());
        assertEquals(Optional.of("waiting for a leader of data-0"), leaderless.unfinished());
        assertEquals(Optional.empty(), led.unfinished());
    }

    @Test
    void aLostDataGroupHasTheDamageOfTheReplicaWithWhichItContinues() {
        var damagedAhead = new RecoveryPlanner(List.of(node(1, 9, ORDERS), node(4, 7)), 1);
        var damagedBehind = new RecoveryPlanner(List.of(node(1, 9), node(4, 7, ORDERS)), 1);

        assertEquals(Set.of(ORDERS.id()), damagedAhead.lostGroups().getFirst().damaged());
        assertEquals(Set.of(), damagedBehind.lostGroups().getFirst().damaged());
    }

    @Test
    void aPartitionIsDamagedOnlyIfTheReplicaOfEachSurvivingVoterIs() {
        var withAnIntactVoter = List.of(node(1, 7, ORDERS), node(2, 7), node(4, 7, ORDERS));
        var withNone = List.of(node(1, 7, ORDERS), node(2, 7, ORDERS), node(4, 7));

        assertEquals(List.of(), new RecoveryPlanner(withAnIntactVoter, 1).damaged());
        assertEquals(List.of(ORDERS), new RecoveryPlanner(withNone, 1).damaged());
    }
}
