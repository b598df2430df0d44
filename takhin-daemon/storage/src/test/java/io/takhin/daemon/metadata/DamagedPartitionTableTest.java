package io.takhin.daemon.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.log.LogSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedPartitionTableTest {

    private static final PartitionId ID = new PartitionId(new TopicId(7, 1), 0);

    @ParameterizedTest
    @ValueSource(strings = {"empty", "cut", "random", "directory", "link"})
    void opensWhateverItsFileContains(String fault, @TempDir Path directory) throws IOException {
        // Given
        try (var table = ChroniclePartitionTable.open(directory)) {
            table.put(ID, LogSummary.EMPTY);
        }
        try (var files = Files.list(directory)) {
            damage(files.findFirst().orElseThrow(), fault);
        }

        // When
        try (var table = ChroniclePartitionTable.open(directory)) {
            // Then
            assertFalse(table.wasIntact());
            assertEquals(fault.equals("cut"), table.get(ID).isPresent());
            table.put(ID, LogSummary.EMPTY);
        }
        try (var table = ChroniclePartitionTable.open(directory)) {
            assertTrue(table.wasIntact());
            assertEquals(Optional.of(LogSummary.EMPTY), table.get(ID));
        }
    }

    private static void damage(Path file, String fault) throws IOException {
        var bytes = Files.readAllBytes(file);
        var noise = new byte[bytes.length];
        new Random(1).nextBytes(noise);
        Files.delete(file);
        switch (fault) {
            case "empty" -> Files.createFile(file);
            case "cut" -> Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
            case "random" -> Files.write(file, noise);
            case "directory" -> Files.createDirectories(file.resolve("child"));
            default -> Files.createSymbolicLink(file, file.resolveSibling("nothing"));
        }
    }
}
