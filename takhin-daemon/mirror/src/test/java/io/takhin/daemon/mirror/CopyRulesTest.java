package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.metadata.MirrorStop;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class CopyRulesTest {

    @Test
    void noticesAnotherBatchInThePlaceOfTheLastOne() {
        var here = MemoryRecords.withRecords(3L, Compression.NONE, new SimpleRecord(10, new byte[1]))
                .buffer();
        var other = MemoryRecords.withRecords(3L, Compression.NONE, new SimpleRecord(11, new byte[1]))
                .buffer();
        var later = MemoryRecords.withRecords(4L, Compression.NONE, new SimpleRecord(11, new byte[1]))
                .buffer();
        assertEquals(
                MirrorStop.Cause.TRUNCATED,
                CopyRules.replacement(here, other, 4).orElseThrow().cause());
        assertEquals(Optional.empty(), CopyRules.replacement(here, here.duplicate(), 4));
        assertEquals(Optional.empty(), CopyRules.replacement(here, later, 4), "compaction has removed it");
    }
}
