package io.takhin.daemon.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;
import org.junit.jupiter.api.Test;

class DeadLetterBatchTest {

    @Test
    void saysThatAValueWasTooLargeToCopy() {
        // Given
        var range = new ShareGroupDLQRecordParameter(
                "g", new TopicIdPartition(Uuid.ONE_UUID, 0, "jobs"), 0, 0, Optional.empty(), Optional.empty());
        var large = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[2000]));
        var batch = new DeadLetterBatch(1000, 1);
        // When
        batch.add(range, 0, large.records().iterator().next());
        // Then
        var letter = MemoryRecords.readableRecords(batch.build())
                .records()
                .iterator()
                .next();
        var header = List.of(letter.headers()).getLast();
        assertNull(letter.value());
        assertEquals(
                "__dlq.errors.omitted.bytes=2000",
                header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8));
        assertEquals(1, batch.omitted());
    }
}
