package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HandoversTest {

    private static final TopicId ID = new TopicId(1, 2);
    private static final PartitionId PARTITION = new PartitionId(ID, 0);
    private static final TopicState TOPIC = new TopicState(ID, "orders", List.of(0), 3, new TreeMap<>(), 0, null);
    private static final int SOURCE_TERM = 5000;
    private static final int TARGET_TERM = 2;

    private static TopicState handedOver(int epochShift) {
        return new HandoverStep(0, 1, List.of(PARTITION), epochShift).handedOver(TOPIC, 0);
    }

    private static Optional<DataGroupImage> adopt(TopicState topic) {
        var source = DataMachine.command(DataGroupImage.empty(0), 1, new DataCommand.PlaceTopic(TOPIC, 1))
                .image();
        var released = DataSnapshot.released(source, List.of(PARTITION), SOURCE_TERM)
                .getFirst()
                .partitions();
        var adoption = new DataCommand.Adopt(List.of(new DataSnapshot.Topic(topic, 2, released)));
        return Handovers.adopt(DataGroupImage.empty(1), TARGET_TERM, adoption).map(Handovers.Adoption::image);
    }

    @Test
    void theLeaderEpochContinuesInADataGroupWithALowerTerm() {
        // When
        var target = adopt(handedOver(HandoverStep.epochShift(SOURCE_TERM, TARGET_TERM)))
                .orElseThrow();

        // Then
        assertEquals(1, target.generation(PARTITION).number());
        assertTrue(target.generation(PARTITION).leaderEpoch(TARGET_TERM) > SOURCE_TERM);
    }

    @Test
    void refusesAPartitionWhoseLeaderEpochWouldNotRise() {
        assertTrue(adopt(handedOver(SOURCE_TERM - TARGET_TERM)).isEmpty());
    }

    @Test
    void refusesAPartitionWhoseGenerationWouldNotRise() {
        // Given
        var generations = new Generations(List.of(new Generations.Run(1, 0, 0, new Generation(0, 2 * SOURCE_TERM))));
        var topic = new TopicState(ID, "orders", List.of(1), 3, new TreeMap<>(), 0, null, null, generations);

        // When, Then
        assertTrue(adopt(topic).isEmpty());
    }

    @Test
    void metadataThatHasLostTheHandoverDoesNotLowerTheGeneration() {
        // Given
        var target = adopt(handedOver(2 * SOURCE_TERM)).orElseThrow();

        // When
        var after = DataMachine.command(target, 2, new DataCommand.PlaceTopic(TOPIC, 3))
                .image();

        // Then
        assertEquals(target.generation(PARTITION), after.generation(PARTITION));
        assertTrue(after.has(PARTITION));
    }

    @Test
    void anAdoptionResetsTheLogsOfOtherPartitionsThatItOpens() {
        // Given: the target has dropped the topic, of which it had partition 1
        var topic = new TopicState(ID, "orders", List.of(0, 1), 3, new TreeMap<>(), 0, null);
        var released = DataSnapshot.released(DataGroupImage.empty(0).with(topic, 1), List.of(PARTITION), 1)
                .getFirst()
                .partitions();
        var after = new HandoverStep(0, 1, List.of(PARTITION), 1000).handedOver(topic, 0);

        // When
        var adoption = Handovers.adopt(
                DataGroupImage.empty(1),
                TARGET_TERM,
                new DataCommand.Adopt(List.of(new DataSnapshot.Topic(after, 2, released))));

        // Then
        assertEquals(
                new LogEffect.Place(after), adoption.orElseThrow().effects().getLast());
    }
}
