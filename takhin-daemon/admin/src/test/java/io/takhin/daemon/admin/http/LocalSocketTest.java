package io.takhin.daemon.admin.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSocketTest {

    @TempDir
    private Path directory;

    @Test
    void replacesASocketButNeitherAFileNorALink() throws IOException {
        // Given
        var socket = directory.resolve("admin.sock");
        LocalSocket.listen(socket, 1).close();
        var file = Files.writeString(directory.resolve("notes.txt"), "important");
        var link = Files.createSymbolicLink(directory.resolve("link"), file);

        // When
        LocalSocket.listen(socket, 1).close();

        // Then
        assertEquals("rw-rw----", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
        for (var path : new Path[] {file, link}) {
            var refused = assertThrows(FileAlreadyExistsException.class, () -> LocalSocket.listen(path, 1));
            assertTrue(String.valueOf(refused.getMessage()).contains("not a socket"), refused.getMessage());
        }
        assertEquals("important", Files.readString(link));
    }
}
