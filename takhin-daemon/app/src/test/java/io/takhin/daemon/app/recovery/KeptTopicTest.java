package io.takhin.daemon.app.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Copies as truncations leave them in the trash: ends of segments, without a manifest. */
class KeptTopicTest {

    private static final TopicId ID = new TopicId(1, 2);

    @TempDir
    private Path trash;

    private int entries;

    private record Found(List<Long> offsets, List<String> problems) {}

    static LongStream seeds() {
        return LongStream.range(0, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void returnsEachOffsetOfAnyCopyOnceAndReportsGaps(long seed) throws IOException {
        // Given
        var random = new Random(seed);
        var expected = new TreeSet<Long>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            long from = random.nextInt(20);
            long to = from + 1 + random.nextInt(10);
            copy(ID, from, to, "a");
            LongStream.range(from, to).forEach(expected::add);
        }

        // When
        var found = read("orders");

        // Then
        assertEquals(List.copyOf(expected), found.offsets);
        assertEquals(expected.last() - expected.first() + 1 == expected.size(), found.problems.isEmpty());
    }

    @Test
    void noChangedByteLosesARecordWithoutAReport() throws IOException {
        // Given
        var file = copy(ID, 5, 8, "a");
        var intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            var bytes = intact.clone();
            bytes[at] ^= 0x10;
            Files.write(file, bytes);

            // When
            var found = read("orders");

            // Then
            assertTrue(found.offsets.equals(List.of(5L, 6L, 7L)) || !found.problems.isEmpty(), "byte " + at);
        }
    }

    @Test
    void namesThePartitionsThatAreElsewhere() throws IOException {
        // Given a copy of partition 1
        copy(ID, 0, 3, "a");

        // When
        var kept = new KeptTopic(trash, "orders", trash.resolve("unused"));

        // Then
        assertEquals(List.of(0), kept.absentPartitions());
    }

    @Test
    void neverMixesCopiesOfDifferentHistories() throws IOException {
        // Given
        copy(ID, 0, 3, "a");
        copy(ID, 2, 5, "b");

        // When
        var refused = assertThrows(TakhinException.class, () -> read("orders"));

        // Then
        assertTrue(refused.getMessage().contains("different records at offset 2"), refused::getMessage);
    }

    @Test
    void needsTheIdOfOneOfTwoTopicsWithTheSameName() throws IOException {
        // Given
        copy(ID, 0, 1, "a");
        copy(new TopicId(3, 4), 1, 2, "a");

        // When
        var refused = assertThrows(TakhinException.class, () -> read("orders"));

        // Then
        assertEquals(ErrorCode.CONFLICT, refused.error().code());
        assertEquals(List.of(0L), read(ID.toString()).offsets);
    }

    private Path copy(TopicId id, long from, long to, String value) throws IOException {
        var file = new SegmentName(0, 0)
                .log(Files.createDirectory(trash.resolve("stray-orders-1." + id + "." + entries++)));
        try (var out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (long offset = from; offset < to; offset++) {
                MemoryRecords.withRecords(
                                offset,
                                Compression.NONE,
                                new SimpleRecord(offset, value.getBytes(StandardCharsets.UTF_8)))
                        .writeFullyTo(out);
            }
        }
        return file;
    }

    private Found read(String topic) throws IOException {
        var offsets = new ArrayList<Long>();
        try (var reader = new KeptTopic(trash, topic, trash.resolve("unused")).read(true)) {
            for (var read = reader.next(); read.isPresent(); read = reader.next()) {
                assertEquals(1, read.get().partition().partition());
                MemoryRecords.readableRecords(read.get().batches())
                        .records()
                        .forEach(record -> offsets.add(record.offset()));
            }
            return new Found(offsets, reader.problems());
        }
    }
}
