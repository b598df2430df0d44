package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.storage.log.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncedOffsetsTest {

    private static final int MANY = 8000;

    private Path file;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = directory.resolve("offsets");
        set(MANY, 5);
    }

    @Test
    void writesOnlyTheChangesWhenThereAreManyPartitions() throws IOException {
        // Given
        var before = Files.readAllBytes(file);

        // When
        set(2, 9);
        set(1, 0);

        // Then
        assertArrayEquals(before, Arrays.copyOf(Files.readAllBytes(file), before.length));
        assertTrue(Files.size(file) < before.length + 200);
        assertEquals(List.of(0L, 9L, 5L), firstThree());
    }

    @Test
    void dropsOutdatedEntries() throws IOException {
        // Given
        long bytes = Files.size(file);

        // When
        for (int offset = 6; offset <= 15; offset++) {
            set(MANY, offset);
        }

        // Then
        assertTrue(Files.size(file) <= 6 * bytes);
        assertEquals(List.of(15L, 15L, 15L), firstThree());
    }

    @Test
    void continuesAfterATornEntry() throws IOException {
        // Given
        Files.write(file, new byte[7], StandardOpenOption.APPEND);

        // When
        set(1, 9);

        // Then
        assertEquals(List.of(9L, 5L, 5L), firstThree());
    }

    @Test
    void ignoresAnEarlierEntryInThePlaceOfALaterOne() throws IOException {
        // Given
        set(1, 6);
        set(1, 7);
        set(1, 8);
        var bytes = Files.readAllBytes(file);
        int entryBytes = bytes.length / (MANY + 3);

        // When
        System.arraycopy(bytes, MANY * entryBytes, bytes, (MANY + 2) * entryBytes, entryBytes);
        Files.write(file, bytes);

        // Then
        assertEquals(List.of(7L, 5L, 5L), firstThree());
    }

    private void set(int partitions, long offset) throws IOException {
        var offsets = open();
        var manifest = Manifest.EMPTY.startingAt(offset);
        IntStream.range(0, partitions).forEach(n -> offsets.note(partition(n), () -> manifest));
        offsets.sync();
    }

    private List<Long> firstThree() throws IOException {
        var offsets = open();
        return IntStream.range(0, 3)
                .mapToObj(n -> offsets.get(partition(n)).offsets().endOffset())
                .toList();
    }

    private SyncedOffsets open() throws IOException {
        var offsets = new SyncedOffsets(file);
        offsets.open(_ -> true);
        return offsets;
    }

    private static PartitionId partition(int number) {
        return new PartitionId(new TopicId(1, 2), number);
    }
}
