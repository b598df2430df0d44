package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DataGroupImageTest {

    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0, 0), 1, new TreeMap<>(), 5, null);

    private static PartitionState with(Long... producers) {
        var state = new ProducerState(0, List.of(), 0, 0);
        var byId = new TreeMap<Long, ProducerState>();
        List.of(producers).forEach(id -> byId.put(id, state));
        return new PartitionState(0, 9, Producers.of(Map.copyOf(byId)));
    }

    @Test
    void countsTheProducersOfAllPartitions() {
        // Given
        var both = DataGroupImage.empty(0)
                .at(FeatureLevel.NEWEST)
                .with(TOPIC, 1)
                .with(TOPIC.partition(0), with(1L, 2L, 3L))
                .with(TOPIC.partition(1), with(1L));

        // When
        var fewer = both.with(TOPIC.partition(0), with(4L));
        var none = both.with(TOPIC.partition(0), PartitionState.EMPTY);

        // Then
        assertEquals(4 * 5, both.producerBytes());
        assertEquals(2 * 5, fewer.producerBytes());
        assertEquals(5, none.producerBytes());
        assertEquals(4 << 10, both.at(FeatureLevel.OLDEST).producerBytes());
        assertEquals(0, both.without(TOPIC.id()).producerBytes());
    }
}
