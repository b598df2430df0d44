package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

    @TempDir
    Path directory;

    @Test
    void isHeldByOneAtATimeAndNamesItsHolder() throws IOException {
        // Given
        var path = directory.resolve("a/b");
        var first = DataDirectory.take(path);

        // When
        var second = assertThrows(TakhinException.class, () -> DataDirectory.take(path));
        first.close();
        DataDirectory.take(path).close();

        // Then
        assertEquals(ErrorCode.CONFLICT, second.error().code());
        assertTrue(
                second.error()
                        .message()
                        .endsWith("is in use by process "
                                + ProcessHandle.current().pid()),
                second.error().message());
    }

    @Test
    void namesAFullDisk() throws IOException {
        try (var taken = DataDirectory.take(directory)) {
            // When
            var refused = taken.notOpened(new IOException("map", new IOException("No space left on device")));

            // Then
            assertEquals(ErrorCode.STORAGE, refused.error().code());
            assertEquals(
                    "the disk of data directory " + taken.path() + " is full (map)",
                    refused.error().message());
        }
    }

    @Test
    void refusesWhatIsNoDirectory() throws IOException {
        // Given
        var file = Files.createFile(directory.resolve("file"));

        // When
        var refused = assertThrows(TakhinException.class, () -> DataDirectory.take(file));

        // Then
        assertEquals(ErrorCode.STORAGE, refused.error().code());
    }

    @Test
    void aCopyThatLinksToTheLogsOfARunningNodeIsRefused(@TempDir Path root) throws IOException {
        // Given
        var volume = Files.createDirectory(root.resolve("volume"));
        var original = Files.createDirectory(root.resolve("original"));
        var copy = Files.createDirectory(root.resolve("copy"));
        Files.createSymbolicLink(original.resolve("logs"), volume);
        Files.createSymbolicLink(copy.resolve("logs"), volume);

        // When
        try (var _ = DataDirectory.take(original)) {
            var refusal = assertThrows(TakhinException.class, () -> DataDirectory.take(copy));

            // Then
            assertEquals(ErrorCode.CONFLICT, refusal.error().code());
        }
        DataDirectory.take(copy).close();
    }
}
