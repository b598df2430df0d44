package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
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
        assertEquals(0, both.without(TOPIC.id()).producerBytes());
    }

    @Test
    void encodesOnlyTheTopicsThatHaveChangedForASnapshot() {
        // Given
        var other = new TopicState(new TopicId(3, 4), "other", List.of(0), 1, new TreeMap<>(), 5, null);
        var image = DataGroupImage.empty(0)
                .at(FeatureLevel.NEWEST)
                .with(TOPIC, 1)
                .with(other, 1)
                .with(TOPIC.partition(0), with(1L))
                .with(other.partition(0), with(1L));

        // When
        var changed = image.with(other.partition(0), with(2L));

        // Then
        assertSame(pages(image, TOPIC), pages(changed, TOPIC));
        assertEquals(changed, DataSnapshot.of(changed).image());
    }

    private static List<byte[]> pages(DataGroupImage image, TopicState topic) {
        var packed = DataSnapshot.of(image).packed();
        return Objects.requireNonNull(packed.get(topic.id().toString()));
    }

    @Test
    void restoresEveryKindOfPartitionFromASnapshot() {
        // Given
        var topic = new TopicState(TOPIC.id(), "many", Collections.nCopies(5000, 0), 1, new TreeMap<>(), 5, null);
        var image = DataGroupImage.empty(0).at(FeatureLevel.NEWEST).with(topic, 1);
        for (int n = 4; n < topic.partitionCount(); n++) {
            image = image.with(topic.partition(n), new PartitionState(n, Long.MAX_VALUE - n, Producers.NONE));
        }
        image = image.with(topic.partition(1), with(7L))
                .with(topic.partition(2), with(7L).released(true))
                .with(topic.partition(3), with(LongStream.range(0, 300).boxed().toArray(Long[]::new)));

        // When
        var body = RecordJson.toBytes(DataSnapshot.of(image));
        var read = RecordJson.read(body, DataSnapshot.class, RecordJson.Unknown.REFUSE);

        // Then
        assertEquals(image, read.image());
        assertEquals(image.producerBytes(), read.image().producerBytes());

        assertArrayEquals(body, RecordJson.toBytes(DataSnapshot.of(read.image())));
        assertTrue(body.length < 30 * topic.partitionCount());
    }
}
