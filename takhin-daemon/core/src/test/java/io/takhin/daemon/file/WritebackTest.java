package io.takhin.daemon.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritebackTest {

    @TempDir
    Path directory;

    @Test
    void leavesTheFileAsItIs() throws IOException {
        // Given
        var bytes = new byte[3 << 20];
        bytes[1 << 20] = 1;
        var file = Files.write(directory.resolve("file"), bytes);

        // When
        OperatingSystem.current().startWriteback(file, 4096, 2 << 20);

        // Then
        assertArrayEquals(bytes, Files.readAllBytes(file));
    }

    @Test
    void reportsThatThereIsNoSuchFile() {
        var failure = assertThrows(
                IOException.class,
                () -> OperatingSystem.current().startWriteback(directory.resolve("missing"), 0, 4096));
        // ENOENT
        assertEquals("open failed with error number 2", failure.getMessage());
    }
}
