package io.takhin.daemon.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest {

    private static final int SEGMENTS = 30_000;

    @Test
    @Timeout(30)
    void isReadAndTrimmedWithTensOfThousandsOfSegments(@TempDir Path directory) throws IOException {
        // Given
        var batch = MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]))
                .buffer();
        var manifest = Manifest.EMPTY;
        for (int n = 0; n < SEGMENTS; n++) {
            manifest = manifest.rolled(directory, 0).plus(batch.putLong(0, n), 0);
        }
        var file = new ManifestFile(new PartitionId(new TopicId(1, 2), 0), directory);
        Files.write(file.path(), file.toBytes(manifest));

        // When
        var read = file.read().orElseThrow();

        // Then
        var segments = read.segments();
        assertEquals(1, read.startingAt(SEGMENTS - 1).segments().size());
        assertEquals(1, read.endingWith(segments.getFirst()).endOffset());
        assertEquals(
                SEGMENTS,
                read.compacted(segments.get(SEGMENTS / 2), Set.of(), 0, Expirations.NONE)
                        .segments()
                        .size());
        assertSame(segments.getFirst().after(), segments.getLast().before(), "an open transaction takes memory once");
    }
}
