package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFlusherTest {

    @Test
    void skipsADeletedDirectoryButReportsOtherFailures(@TempDir Path directory) throws Exception {
        // Given
        var deleted = directory.resolve("deleted");
        var belowAFile = Files.createFile(directory.resolve("file")).resolve("below");

        try (var flusher = new LogFlusher(directory)) {
            // When, then
            assertDoesNotThrow(() -> flusher.syncDirectories(List.of(deleted, directory)));
            assertThrows(IOException.class, () -> flusher.syncDirectories(List.of(deleted, belowAFile)));
        }
    }
}
