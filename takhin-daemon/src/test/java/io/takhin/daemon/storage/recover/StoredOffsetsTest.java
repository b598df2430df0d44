package io.takhin.daemon.storage.recover;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredOffsetsTest {

    private static final int MANY = 8000;

    @TempDir
    Path directory;

    private static PartitionId partition(int number) {
        return new PartitionId(new TopicId(1, 2), number);
    }

    private static Map<PartitionId, Long> all(int count, long offset) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(StoredOffsetsTest::partition, _ -> offset));
    }

    private StoredOffsets open() throws IOException {
        var offsets = new StoredOffsets(directory.resolve("offsets"));
        offsets.read();
        return offsets;
    }

    private List<Long> firstFour() throws IOException {
        var offsets = open();
        return IntStream.range(0, 4).mapToObj(n -> offsets.get(partition(n))).toList();
    }

    @Test
    void writesOnlyTheChangesWhenThereAreManyPartitions() throws IOException {
        // Given
        open().set(all(MANY, 5));
        var before = Files.readAllBytes(directory.resolve("offsets"));

        // When
        open().set(Map.of(partition(0), 9L, partition(1), 2L));
        open().set(Map.of(partition(2), 0L));

        // Then
        assertArrayEquals(before, Files.readAllBytes(directory.resolve("offsets")));
        assertTrue(Files.size(directory.resolve("offsets.recent")) < 200);
        assertEquals(List.of(9L, 2L, 0L, 5L), firstFour());
        assertEquals(MANY - 1, open().partitions().size());
    }

    @Test
    void mergesManyChanges() throws IOException {
        // Given
        open().set(all(MANY, 5));

        // When
        open().set(all(MANY / 4, 7));

        // Then
        assertFalse(Files.exists(directory.resolve("offsets.recent")));
        assertEquals(List.of(7L, 7L, 7L, 7L), firstFour());
    }

    @Test
    void losesNoChangeInACrashDuringAMerge() throws IOException {
        // Given
        open().set(all(MANY, 5));
        open().set(Map.of(partition(0), 9L, partition(1), 0L));
        var recent = Files.readAllBytes(directory.resolve("offsets.recent"));

        // When the second file was not deleted
        open().merge();
        Files.write(directory.resolve("offsets.recent"), recent);

        // Then
        assertEquals(List.of(9L, 0L, 5L, 5L), firstFour());
        open().set(Map.of(partition(0), 5L));
        assertEquals(List.of(5L, 0L, 5L, 5L), firstFour());
    }
}
