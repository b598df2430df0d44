package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.HandoverSteps;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.ProducerState;
import io.takhin.daemon.port.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HandoverRunnerTest implements HandoverRunner.DataGroups {

    private static final TopicId ORDERS = new TopicId(1, 0);
    private static final List<Integer> NODES = List.of(1, 2, 3, 4);

    private final DataGroupImage[] groups =
            IntStream.range(0, 4).mapToObj(DataGroupImage::empty).toArray(DataGroupImage[]::new);
    private final List<String> steps = new ArrayList<>();
    private MetadataImage metadata = MetadataImage.EMPTY;
    private long index;

    @BeforeEach
    void addAGroup() {
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", 1, NODES));
        decide(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        decide(new MetadataCommand.CreateTopic(ORDERS, "orders", 4, 3, Map.of(), 0, null));

        decide(new MetadataCommand.PlaceGroups(List.of(added(1, NODES, new DataGroupStage.Halving(0)))));
    }

    @Test
    void bothGroupsHaveASnapshotBeforeClientsAreDirectedToTheNextOne() throws IOException {
        new HandoverRunner(this).run(start(0), metadata, index);

        assertEquals(
                List.of(
                        "PlaceTopic 0",
                        "snapshot 0",
                        "Release 0",
                        "snapshot 0",
                        "RaiseFeatureLevel 1",
                        "Adopt 1",
                        "snapshot 1"),
                steps);
    }

    @Test
    void anAppendAndATrimCanBeRetriedAfterTheSourceHasForgottenTheirPartition() throws IOException {
        // Given
        var step = start(0);
        var id = step.partitions().getFirst();
        decide(new HandoverRunner(this).run(step, metadata, index));
        var source = groups[0].with(metadata.topic(ORDERS).orElseThrow(), index);
        var entry = new AppendEntry(0, List.of(new AppendEntry.Item(id, AppendOrigin.CLIENT, Records.batch("a"))));

        // When
        var reply = (DataMachine.Reply.Appends)
                DataMachine.apply(source, 1, 100, entry.toBytes()).reply();
        var trim = (DataMachine.Reply.Command)
                DataMachine.command(source, 101, new DataCommand.Trim(ORDERS, id.partition(), 0))
                        .reply();

        // Then
        assertEquals(
                Rejection.Reason.NOT_LEADER, Records.refused(reply.outcomes().getFirst()));
        assertEquals(Rejection.Reason.NOT_READY, Records.refused(trim.reply().outcome()));
    }

    @Test
    void aLargeClusterHandsOverMorePartitionsForTheSameSnapshots() throws IOException {
        // Given
        for (int n = 1; n <= 120; n++) {
            decide(new MetadataCommand.CreateTopic(new TopicId(2, n), "t" + n, 125, 3, Map.of(), 0, null));
        }
        int before = metadata.partitionsIn(1);
        var step = new HandoverStep(0, 1, HandoverSteps.next(metadata, 0, 1, true), 1000);
        decide(new MetadataCommand.StartHandoverStep(step));

        // When
        decide(new HandoverRunner(this).run(step, metadata, index));

        // Then
        assertEquals(before + 150, metadata.partitionsIn(1));
        assertTrue(step.partitions().stream().allMatch(groups[1]::has));
        assertTrue(step.partitions().stream()
                .allMatch(id -> groups[0].partition(id).released()));
        assertEquals(
                List.of(4, 50, 50, 46), step.parts().stream().map(List::size).toList());
        assertEquals(4, Collections.frequency(steps, "Adopt 1"));
        assertEquals(1, Collections.frequency(steps, "snapshot 1"));
    }

    @Test
    void aLeaderThatWasPausedDoesNotUndoLaterAdoptions() throws IOException {
        // Given
        var first = start(0);
        var outdated = metadata;
        long outdatedIndex = index;
        decide(new HandoverRunner(this).run(first, metadata, index));
        decide(new HandoverRunner(this).run(start(1), metadata, index));
        // The first group has not forgotten the partition yet.
        groups[0] = DataGroupImage.empty(0);

        // When
        new HandoverRunner(this).run(first, outdated, outdatedIndex);

        // Then
        assertTrue(groups[1].has(new PartitionId(ORDERS, 1)));
    }

    @Test
    void aPartitionNeverReturnsToADataGroupThatALateReleaseCouldReach() throws IOException {
        // Given: a complete split
        decide(new HandoverRunner(this).run(start(0), metadata, index));
        decide(new MetadataCommand.PlaceGroups(
                List.of(metadata.control().placed(1).orElseThrow().complete())));

        // When, Then
        assertInstanceOf(Decision.Accepted.class, merge(0, 1));
        assertFalse(merge(1, 0) instanceof Decision.Accepted);
    }

    private Decision merge(int from, int to) {
        var taking = new DataGroupStage.Taking(from, metadata.partitionsOf(from).toList());
        var target = metadata.control().placed(to).orElseThrow();
        return MetadataMachine.decide(metadata, new MetadataCommand.MergeGroups(target.in(taking)));
    }

    @Test
    void aDataGroupAdoptsPartitionsAlthoughItKnowsMetadataThatARecoveryHasLost() throws IOException {
        // Given
        decide(new HandoverRunner(this).run(start(0), metadata, index + 1000));
        decide(new MetadataCommand.BeginRecoveryEpoch(1));

        // When
        decide(new HandoverRunner(this).run(start(1), metadata, index));

        // Then
        assertTrue(groups[1].has(new PartitionId(ORDERS, 1)));
    }

    /** Abandons a data group, and returns the step in which the next one takes a partition from it. */
    private HandoverStep replace(int lost, int survivor, int partition) {
        int next = metadata.dataGroups();
        decide(new MetadataCommand.ReplaceGroup(
                added(next, List.of(survivor), new DataGroupStage.Replacing(lost)), 1, false, null));
        var step = new HandoverStep(lost, next, List.of(new PartitionId(ORDERS, partition)), 1000);
        decide(new MetadataCommand.StartHandoverStep(step));
        return step;
    }

    private void appendToTheFirstGroup(PartitionId partition, ByteBuffer batch) {
        command(0, new DataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        command(0, new DataCommand.PlaceTopic(metadata.topic(ORDERS).orElseThrow(), index));
        var entry = new AppendEntry(1000, List.of(new AppendEntry.Item(partition, AppendOrigin.CLIENT, batch)));
        groups[0] = DataMachine.append(groups[0], 1, entry).image();
    }

    @Test
    void aRecoveryMarksOpenTransactionsAsInDoubt() throws IOException {
        // Given
        var partition = new PartitionId(ORDERS, 0);
        appendToTheFirstGroup(
                partition,
                MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]))
                        .buffer());

        // When
        new HandoverRunner(this).run(replace(0, 1, 0), metadata, index);

        // Then
        var producer =
                Objects.requireNonNull(groups[2].producers(partition).byId().get(7L));
        assertEquals(ProducerState.Transaction.IN_DOUBT, producer.transaction());
        assertEquals(1000, producer.lastSeenMs());
    }

    @Test
    void aRecoveryThatLosesItsSurvivorContinuesWithTheRecordsOfAnotherOne() throws IOException {
        // Given: node 2 has only the group that was lost first
        var partition = new PartitionId(ORDERS, 0);
        appendToTheFirstGroup(partition, Records.batch("one", "two"));
        replace(0, 1, 0);

        // When
        decide(new HandoverRunner(this).run(replace(2, 2, 0), metadata, index));

        // Then
        assertEquals(2, groups[3].partition(partition).endOffset());
        assertEquals(List.of(3, 2, 2, 2), metadata.topic(ORDERS).orElseThrow().groups());
    }

    private static DataGroupPlacement added(int group, List<Integer> nodes, DataGroupStage stage) {
        return DataGroupPlacement.added(
                group,
                nodes.stream()
                        .map(id -> new NodeAddress(id, "db" + id + ":7000"))
                        .toList(),
                3,
                stage);
    }

    private HandoverStep start(int partition) {
        var step = new HandoverStep(0, 1, List.of(new PartitionId(ORDERS, partition)), 1000);
        decide(new MetadataCommand.StartHandoverStep(step));
        return step;
    }

    private void decide(MetadataCommand command) {
        metadata = metadata.with(((Decision.Accepted) MetadataMachine.decide(metadata, command)).events());
        index++;
    }

    @Override
    public CommandReply command(int group, DataCommand command) {
        steps.add(command.getClass().getSimpleName() + " " + group);
        var applied = DataMachine.apply(groups[group], 1, steps.size(), DataGroup.toBytes(command));
        groups[group] = applied.image();
        return ((DataMachine.Reply.Command) applied.reply()).reply();
    }

    @Override
    public void awaitMetadata(int group, long entry) {
        // The metadata is never recovered here.
    }

    @Override
    public void awaitSnapshot(int group, long entry) {
        steps.add("snapshot " + group);
    }

    @Override
    public Optional<DataGroupImage> snapshotState(int group, int node) {
        return Optional.of(groups[group]);
    }

    @Override
    public DataGroupImage survivorState(int group, int node) {
        return groups[group];
    }
}
