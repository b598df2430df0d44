package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.metadata.PartitionMoves;
import io.takhin.daemon.core.metadata.PlacementMachine;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.metadata.RequestedMove;
import io.takhin.daemon.core.placement.DataGroupLoad.Load;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.port.Records;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data groups follow their topics. Every plan is carried out at once here, until the planner wants nothing more. */
class ElasticGroupsTest {

    private static final long MIB = 1 << 20;
    private static final int STEPS_MAX = 5000;

    private final Map<PartitionId, Load> loads = new HashMap<>();
    private final Map<Integer, Integer> terms = new HashMap<>();
    private final Set<Integer> down = new HashSet<>();
    private final Map<Integer, String> racks = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private int topics;

    @BeforeEach
    void fiveNodes() {
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", 1, List.of(1, 2, 3, 4, 5)));
        decide(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));

        settle();
    }

    @Test
    void balancingKeepsTheReplicationFactorOfAReassignmentThatHasNotBegun() {
        // Given
        var topic = create("orders", 6, 1);
        decide(new MetadataCommand.RequestMoves(IntStream.range(0, 6)
                .mapToObj(n -> RequestedMove.of(new PartitionId(topic, n), ReplicaTarget.on(List.of(1, 2, 3))))
                .toList()));

        // When
        decide(new MetadataCommand.Balance(true, null));
        settle();

        // Then
        assertTrue(IntStream.range(0, 6).allMatch(n -> group(topic, n).nodes().size() == 3));
    }

    @Test
    void newPartitionsAvoidDataGroupsWithoutAMajority() {
        create("one", 5, 1);
        create("two", 5, 2);
        down.add(4);

        var single = create("single", 8, 1);
        var pair = create("pair", 8, 2);

        assertEquals(Set.of(1, 2, 3, 5), nodesOf(single));
        assertFalse(nodesOf(pair).contains(4));
    }

    @Test
    void aTopicGetsANewDataGroupIfTheOnlyOneIsDown() {
        down.addAll(nodesOf(create("first", 1, 1)));

        assertTrue(Collections.disjoint(down, nodesOf(create("second", 2, 1))));
    }

    @Test
    void newPartitionsAvoidDataGroupsThatLackReplicas() {
        var recovered = image.control().placed().getFirst();
        decide(new MetadataCommand.PlaceGroups(
                List.of(recovered.on(recovered.nodes().subList(0, 1)))));

        var topic = create("orders", 10, 3);

        assertFalse(image.topic(topic).orElseThrow().groups().contains(recovered.group()));
    }

    @ParameterizedTest(name = "{0} of 5 partitions")
    @ValueSource(ints = {1, 5})
    void newPartitionsAvoidDataGroupsThatWereReassignedToOneRack(int reassigned) {
        racks.putAll(Map.of(1, "a", 2, "a", 3, "a", 4, "b", 5, "c"));
        settle();
        var local = create("local", 5, 3);
        decide(new MetadataCommand.RequestMoves(IntStream.range(0, reassigned)
                .mapToObj(n -> RequestedMove.of(new PartitionId(local, n), ReplicaTarget.on(List.of(1, 2, 3))))
                .toList()));
        carryOut();

        var topic = create("orders", 10, 3);

        for (int n = 0; n < 10; n++) {
            var nodes = group(topic, n).nodes();
            assertEquals(3, nodes.stream().map(racks::get).distinct().count(), nodes::toString);
        }
    }

    @Test
    void aNewPartitionBeginsAtLeaderEpochZero() {
        var id = create("orders", 10, 3);
        var topic = image.topic(id).orElseThrow();

        for (int n = 0; n < 10; n++) {
            assertEquals(0, topic.generation(n).leaderEpoch(term(topic.groups().get(n))));
        }
    }

    @Test
    void theChosenNumberOfDataGroupsIsReachedInBothDirections() {
        create("orders", 24, 3);

        for (int count : List.of(8, 6, 12, 1)) {
            decide(new MetadataCommand.Balance(true, count));
            settle();

            assertEquals(Math.max(count, 5), image.control().placed().size());
        }
    }

    @Test
    void aRefusedTopicAddsNoDataGroups() {
        create("orders", 1, 3);

        var decision = MetadataMachine.decide(image, creation("orders", 4, 1));

        assertEquals(
                Rejection.Reason.TOPIC_EXISTS,
                assertInstanceOf(Decision.Rejected.class, decision).rejection().reason());
    }

    @Test
    void aChoiceOfDataGroupsThatWereRetiredOrAddedMeanwhileIsRefused() {
        var overtaken = creation("late", 1, 1);
        var scratch = create("scratch", 5, 1);
        var outdated = creation("later", 1, 1);
        assertInstanceOf(Decision.Rejected.class, MetadataMachine.decide(image, overtaken));

        decide(new MetadataCommand.DeleteTopic(scratch));
        settle();

        assertInstanceOf(Decision.Rejected.class, MetadataMachine.decide(image, outdated));
    }

    @Test
    void aDataGroupThatGotAPartitionMeanwhileIsNotRetired() {
        decide(new MetadataCommand.DeleteTopic(create("scratch", 5, 1)));
        var retirement = planner().nextCommand().orElseThrow();
        create("next", 5, 1);

        assertInstanceOf(Decision.Rejected.class, MetadataMachine.decide(image, retirement));
    }

    @Test
    void topicsComeAndGoWithoutLeavingDataGroups() {
        for (int n = 0; n < PlacementMachine.GROUPS_MAX; n++) {
            decide(new MetadataCommand.DeleteTopic(create("scratch", 2, 1)));
            settle();
        }

        assertEquals(5, image.control().placed().size());
        assertEquals(5, image.control().placement().groups().size());
        assertTrue(image.control().placed(7).orElseThrow().isRetired());
    }

    @Test
    void anEmptyDataGroupThatHasLostItsMajorityIsReplaced() {
        var lost = image.control().placed().getFirst();
        down.addAll(lost.nodes().subList(0, 2));

        settle();

        assertTrue(image.control().placed(lost.group()).orElseThrow().isRetired());
        assertEquals(5, image.control().placed().size());
    }

    @Test
    void twoLargePartitionsOfOneDataGroupAreSeparated() {
        var topic = create("orders", 6, 3);
        loads.put(new PartitionId(topic, 0), new Load(100 * MIB, 0));
        loads.put(new PartitionId(topic, 5), new Load(100 * MIB, 0));
        assertFalse(planner().laterMoves().isEmpty());

        settle();

        assertEquals(
                Set.of(1, 2, 3, 4, 5),
                Stream.of(0, 5).flatMap(n -> group(topic, n).nodes().stream()).collect(Collectors.toSet()));
        assertEquals(5, image.control().placed().size());
    }

    @Test
    void twoBusyPartitionsAreSeparatedAlthoughTheyStoreLittle() {
        var topic = create("orders", 10, 3);
        image.topic(topic).orElseThrow().partitions().forEach(id -> loads.put(id, new Load(10_000 * MIB, 0)));
        loads.put(new PartitionId(topic, 0), new Load(10 * MIB, 500 * MIB));
        loads.put(new PartitionId(topic, 5), new Load(10 * MIB, 500 * MIB));

        settle();

        assertNotEquals(group(topic, 0).group(), group(topic, 5).group());
    }

    @Test
    void oneLargePartitionCausesNoSplit() {
        loads.put(new PartitionId(create("orders", 10, 3), 0), new Load(10_000 * MIB, 100 * MIB));

        settle();

        assertEquals(5, image.dataGroups());
    }

    @Test
    void theReplicationFactorOfOneTopicChangesAndTheGroupsStayFew() {
        var other = create("other", 10, 3);
        var changed =
                IntStream.range(0, 4).mapToObj(n -> create("t" + n, 10, 3)).toList();

        for (int replicas : List.of(5, 1, 2, 3)) {
            changed.forEach(topic -> decide(new MetadataCommand.SetReplicationFactor(topic, replicas, replicas)));
            settle();

            for (var topic : changed) {
                assertEquals(replicas, image.topic(topic).orElseThrow().replicationFactor());
                IntStream.range(0, 10)
                        .forEach(n ->
                                assertEquals(replicas, group(topic, n).nodes().size()));
            }
            IntStream.range(0, 10)
                    .forEach(n -> assertEquals(3, group(other, n).nodes().size()));
            assertEquals(replicas == 3 ? 5 : 10, image.control().placed().size());
        }
    }

    @Test
    void aLowerReplicationFactorKeepsTheReplicasThatAreReachable() {
        var topic = create("orders", 10, 3);
        down.add(2);

        decide(new MetadataCommand.SetReplicationFactor(topic, 1, 1));
        settle();

        assertEquals(List.of(), image.control().placement().requested());
        assertFalse(nodesOf(topic).contains(2));
    }

    @Test
    void refusesMoreListsOfNodesThanThereCanBeDataGroups() {
        var topic = create("orders", 300, 3);
        IntFunction<MetadataCommand> plan = lists -> new MetadataCommand.RequestMoves(IntStream.range(0, lists)
                .mapToObj(n -> RequestedMove.of(new PartitionId(topic, n), ReplicaTarget.on(List.of(1, 10 + n))))
                .toList());

        assertInstanceOf(Decision.Accepted.class, MetadataMachine.decide(image, plan.apply(256)));
        assertInstanceOf(Decision.Rejected.class, MetadataMachine.decide(image, plan.apply(257)));
    }

    @Test
    void aDeletedTopicTakesItsRequestsAlong() {
        var topic = create("orders", 10, 3);
        decide(new MetadataCommand.RequestMoves(
                List.of(RequestedMove.of(new PartitionId(topic, 1), ReplicaTarget.on(List.of(1))))));

        decide(new MetadataCommand.DeleteTopic(topic));

        assertFalse(image.control().placement().isReassigned());
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("long")
    void anyPlanIsCarriedOutAndMovesNothingElse(long seed) {
        // Given
        var random = new Random(seed);
        var other = create("other", 20, 3);
        var topic = create("orders", 40, 3);
        image.topics()
                .forEach(each -> each.partitions()
                        .forEach(id ->
                                loads.put(id, new Load(random.nextInt(4) == 0 ? random.nextInt(2000) * MIB : 0, 0))));
        settle();
        var before =
                IntStream.range(0, 20).mapToObj(n -> group(other, n).nodes()).toList();
        var plan = new ArrayList<List<Integer>>();
        for (int n = 0; n < 40; n++) {
            var nodes = new ArrayList<>(List.of(1, 2, 3, 4, 5));
            Collections.shuffle(nodes, random);
            plan.add(nodes.subList(0, random.nextInt(2, 4)));
        }

        // When
        decide(new MetadataCommand.RequestMoves(IntStream.range(0, 40)
                .mapToObj(n -> RequestedMove.of(new PartitionId(topic, n), ReplicaTarget.on(plan.get(n))))
                .toList()));
        settle();

        // Then
        assertEquals(
                plan,
                IntStream.range(0, 40)
                        .mapToObj(n -> group(topic, n))
                        .map(group -> group.ordered(group.nodes()))
                        .toList());
        assertEquals(
                before,
                IntStream.range(0, 20).mapToObj(n -> group(other, n).nodes()).toList());
        var pinned = image.control().placed().stream()
                .filter(group -> group.reassignment() != null)
                .toList();
        assertEquals(
                pinned.size(),
                pinned.stream()
                        .map(group -> group.ordered(group.nodes()))
                        .distinct()
                        .count());

        // When
        decide(new MetadataCommand.Balance(true, null));
        settle();

        // Then
        for (int replicas : List.of(2, 3)) {
            assertTrue(image.control().placed().stream()
                            .filter(group -> group.replicas() == replicas)
                            .count()
                    <= 11);
        }
    }

    private void settle() {
        carryOut();
        assertTrue(
                !down.isEmpty() || planner().laterMoves().isEmpty(),
                () -> planner().laterMoves().toString());
    }

    private void carryOut() {
        for (int step = 0; step < STEPS_MAX; step++) {
            var moves = planner().nextMoves();
            decide(new MetadataCommand.PlaceGroups(
                    moves.stream().map(PlacementMove::after).toList()));
            var command = planner().nextCommand();
            command.ifPresent(this::decide);
            if (command.orElse(null) instanceof MetadataCommand.StartHandoverStep(var started)) {
                handOver(started);
            }
            if (moves.isEmpty() && command.isEmpty()) {
                return;
            }
        }
        fail("the planner does not come to rest: " + planner().nextCommand()
                + planner().nextMoves());
    }

    /** Ends a step, and checks that it raises the generations and the leader epochs whatever the terms are. */
    private void handOver(HandoverStep step) {
        var before = image;
        decide(new MetadataCommand.EndHandoverStep(step));
        for (var id : step.partitions()) {
            var was = before.topic(id.topicId()).orElseThrow().generation(id.partition());
            var is = image.topic(id.topicId()).orElseThrow().generation(id.partition());
            assertEquals(was.number() + 1, is.number());
            assertTrue(is.leaderEpoch(term(step.to())) > was.leaderEpoch(term(step.from())));
        }
    }

    private TopicId create(String name, int partitions, int replicas) {
        var command = creation(name, partitions, replicas);
        decide(command);
        return command.id();
    }

    private MetadataCommand.CreateTopic creation(String name, int partitions, int replicas) {
        return new MetadataCommand.CreateTopic(new TopicId(1, ++topics), name, partitions, replicas, Map.of(), 0, null)
                .in(Records.done(planner().groupsFor(replicas, partitions)));
    }

    private DataGroupPlacement group(TopicId topic, int partition) {
        return new PartitionMoves(image)
                .placement(new PartitionId(topic, partition))
                .orElseThrow();
    }

    private Set<Integer> nodesOf(TopicId topic) {
        return image.topic(topic)
                .orElseThrow()
                .partitions()
                .flatMap(id -> group(topic, id.partition()).nodes().stream())
                .collect(Collectors.toSet());
    }

    private void decide(MetadataCommand command) {
        var decision = MetadataMachine.decide(image, command);
        image = image.with(assertInstanceOf(Decision.Accepted.class, decision, () -> command + ": " + decision)
                .events());
        for (var group : image.control().placed()) {
            terms.putIfAbsent(group.group(), 1 + group.group() * 7919 % 5000);
        }
    }

    private int term(int group) {
        return terms.get(group);
    }

    private PlacementPlanner planner() {
        var nodes = IntStream.rangeClosed(1, 5)
                .mapToObj(id -> new PlacementNode(
                        new NodeAddress(id, "db" + id + ":7000"),
                        racks.getOrDefault(id, ""),
                        down.contains(id) ? State.UNREACHABLE : State.USABLE,
                        1L << 42))
                .toList();
        return new PlacementPlanner(image, nodes, number -> {
            var members = image.control().placed(number).orElseThrow().nodes();
            return new DataGroupState(
                    members.stream().filter(node -> !down.contains(node)).count() > members.size() / 2,
                    term(number),
                    members,
                    DataGroupLoad.of(image.partitionsOf(number)
                            .map(id -> new DataGroupLoad.Partition(
                                    id.topicId(), id.partition(), loads.getOrDefault(id, Load.NONE)))
                            .toList()),
                    false);
        });
    }
}
