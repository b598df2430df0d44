package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicCreated;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;

class PartitionCapacityTest {

    private static final PartitionCapacity TEN = new PartitionCapacity(10, "raise it");

    private static MetadataImage with(Map<String, String> configs) {
        var topic = new TopicState(new TopicId(1, 2), "orders", List.of(0, 0, 0), 1, new TreeMap<>(configs), 5, null);
        return MetadataImage.EMPTY.with(List.of(new TopicCreated(topic)));
    }

    @Test
    void countsThePartitionsOfAllTopics() {
        // Then
        assertTrue(TEN.refusal(1, with(Map.of()), 7).isEmpty());
        assertEquals(
                "the cluster would have 11 partitions, but node 1 can host only 10: raise it",
                TEN.refusal(1, with(Map.of()), 8).orElseThrow().message());
    }

    @Test
    void countsLongConfigsAsPartitions() {
        // Given
        var configs = Map.of("retention.ms", " ".repeat(200) + "5");

        // Then
        assertEquals(2, PartitionCapacity.partitionsFor(configs));
        assertEquals(0, PartitionCapacity.partitionsFor(Map.of("retention.ms", "5")));
        assertTrue(TEN.refusal(1, with(configs), 5).isEmpty());
        assertEquals(
                "the cluster would have 11 partitions (topic configs count as 2), but node 1 can host only 10: raise"
                        + " it",
                TEN.refusal(1, with(configs), 6).orElseThrow().message());
    }

    @Test
    void aNodesShareFollowsFromTheReplicationFactor() {
        assertEquals(15, PartitionCapacity.share(100, 1, 7));
        assertEquals(72, PartitionCapacity.share(100, 5, 7));
        assertEquals(100, PartitionCapacity.share(100, 9, 7));
        assertEquals(100, PartitionCapacity.share(100, 1, 0));
        assertEquals(1 << 30, PartitionCapacity.share(Integer.MAX_VALUE, 3, 6));
    }

    @Test
    void aChangeCountsOnlyWithWhatItAddsExceptToMakeRoom() {
        // Given
        var configs = Map.of("segment.ms", "5", "leader.replication.throttled.replicas", "0:1,".repeat(20));
        ToIntFunction<Map<String, String>> count = set -> PartitionCapacity.partitionsForChange(configs, set);

        // Then
        assertEquals(0, count.applyAsInt(configs));
        assertEquals(0, count.applyAsInt(Map.of("segment.ms", "600000", "retention.ms", "5")));
        assertEquals(1, count.applyAsInt(Map.of("segment.bytes", "5")));
        assertEquals(3, count.applyAsInt(Map.of("retention.ms", " ".repeat(200) + "5")));
    }
}
