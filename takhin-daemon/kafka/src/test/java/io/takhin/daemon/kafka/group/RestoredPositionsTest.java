package io.takhin.daemon.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredPositionsTest {

    private static final PartitionId FIRST = new PartitionId(new TopicId(1, 2), 0);
    private static final TopicDefinition JOBS = new TopicDefinition(
            "jobs", FIRST.topicId().toString(), 1, 1, 0, Map.of(), null, List.of(List.of(100, 200)));

    /** Recoveries have continued the log at offset 3 in epoch 100, and at offset 6 in epoch 200. */
    @ParameterizedTest
    @CsvSource({"8, -1, 3", "8, 5, 3", "2, -1, 2", "8, -101, 6", "8, 150, 6", "5, -101, 5", "8, -201, 8", "8, 201, 8"})
    void lowersAnOffsetToTheFirstRecoveryAfterItsCommit(long offset, int storedEpoch, long restored) {
        assertEquals(OptionalLong.of(restored), new StoredCommit(FIRST, offset, storedEpoch).restored(JOBS, batches()));
    }

    @Test
    void omitsTheCommitsOfAnotherTopicWithTheSameName() {
        var earlier = new PartitionId(new TopicId(3, 4), 0);

        assertEquals(OptionalLong.empty(), new StoredCommit(earlier, 2, -1).restored(JOBS, batches()));
    }

    private static List<ByteBuffer> batches() {
        var record = new SimpleRecord(new byte[1]);
        return IntStream.range(0, 3)
                .mapToObj(n -> MemoryRecords.withRecords(3L * n, Compression.NONE, 100 * n + 1, record, record, record)
                        .buffer())
                .toList();
    }
}
