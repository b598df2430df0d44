package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsistentCutTest {

    private static final TopicState ORDERS = topic(1, "orders");
    private static final TopicState SCHEMAS = topic(2, TopicNames.SCHEMAS);

    private static TopicState topic(long id, String name) {
        return new TopicState(new TopicId(0, id), name, List.of(0), 1, new TreeMap<>(), 5, null);
    }

    /** Before each of its steps from some step on, a client registers a schema and writes a record with it. */
    private static final class Busy implements ConsistentCut.Cluster {
        private MetadataImage image = MetadataImage.EMPTY.with(new MetadataEvent.TopicCreated(ORDERS));
        private long written;

        Busy(int idleSteps) {
            written = -idleSteps;
        }

        @Override
        public MetadataImage metadata() {
            return image;
        }

        @Override
        public ConsistentCut.Offsets offsets(MetadataImage known, ConsistentCut.Part part, long holdMs) {
            if (++written == 1) {
                image = image.with(new MetadataEvent.TopicCreated(SCHEMAS));
            }
            long end = Math.max(0, written);
            return new ConsistentCut.Offsets(
                    part.topics(known)
                            .map(topic -> new Cut.Extent(topic.id(), 0, 0, end, end, 0, 0, false))
                            .toList(),
                    List.of());
        }

        @Override
        public Cut describe(MetadataImage known, List<Cut.Extent> extents, List<String> problems) {
            return new Cut("", ClusterOffsets.metadataOf(known), 0, 0, extents, problems);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void hasTheSchemaOfEachRecord(int idleSteps) throws IOException {
        // When
        var cut = ConsistentCut.of(new Busy(idleSteps));

        // Then
        assertEquals(List.of(), cut.problems());
        assertTrue(end(cut, SCHEMAS) >= end(cut, ORDERS), cut.extents()::toString);
    }

    private static long end(Cut cut, TopicState topic) {
        return cut.extents().stream()
                .filter(extent -> extent.topic().equals(topic.id()))
                .mapToLong(Cut.Extent::end)
                .sum();
    }
}
