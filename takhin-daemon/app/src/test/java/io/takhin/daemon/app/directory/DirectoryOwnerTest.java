package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.restore.DirectoryRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Offline commands that root runs on the directory of a service with its own user. */
class DirectoryOwnerTest {

    @TempDir
    private Path directory;

    @BeforeEach
    void giveToAnotherUser() throws IOException {
        assumeTrue(Files.getOwner(directory).getName().equals("root"), "only root can give a directory away");
        var users = directory.getFileSystem().getUserPrincipalLookupService();
        Files.setOwner(directory, users.lookupPrincipalByName("nobody"));
    }

    @Test
    void refusesEachCommandThatWritesFilesForTheDaemon() {
        // Given
        var flags = Map.of("--id", "1", "--data-dir", directory.toString());
        Map<String, Executable> commands = Map.of(
                "init",
                () -> DirectoryInit.prepare(Optional.empty(), flags, Map.of(), DirectoryInit.Topics.REFUSE, false),
                "init --convert",
                () -> DirectoryInit.prepare(Optional.empty(), flags, Map.of(), DirectoryInit.Topics.CONVERT, true),
                "backup restore",
                () -> DirectoryRestore.requireEmpty(directory));

        commands.forEach((name, command) -> {
            // When
            var refused = assertThrows(TakhinException.class, command, name).error();

            // Then
            assertEquals(ErrorCode.REFUSED, refused.code(), refused::message);
            assertEquals("run the command as that user: sudo -u nobody takhin " + name, refused.hint());
            assertArrayEquals(new String[0], directory.toFile().list());
        });
    }

    @Test
    void acceptsTheUserWhoseDaemonLockedTheDirectory() throws IOException {
        // Given: a container whose daemon runs as root, with a directory of the host
        Files.createFile(directory.resolve(DataDirectory.LOCK));

        // Then
        assertDoesNotThrow(() -> DirectoryOwner.require(directory, "init"));
    }
}
