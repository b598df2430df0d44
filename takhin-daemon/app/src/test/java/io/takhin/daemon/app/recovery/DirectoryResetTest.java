package io.takhin.daemon.app.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.directory.DirectoryFormat;
import io.takhin.daemon.cluster.admission.RemovedMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryResetTest {

    @TempDir
    private Path directory;

    private void create(String... files) throws IOException {
        DirectoryFormat.mark(directory);
        for (var file : files) {
            var path = directory.resolve(file);
            Files.createDirectories(path.getParent());
            Files.writeString(path, "");
        }
    }

    private List<String> content() throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void deletesTheCertificateOfANodeThatNeverJoined() throws IOException {
        // Given
        create("tls/identity.json", "tls-required", "access-enforced", "access-enforced.copy", "admin.sock");

        // When
        boolean changed = DirectoryReset.reset(directory, false, false).changed();

        // Then
        assertTrue(changed);
        assertEquals(List.of("format.json", "format.json.copy", "lock"), content());
    }

    @Test
    void refusesANodeThatWasNotRemoved() throws IOException {
        // Given
        create("tls/identity.json", "node.json");

        // When
        var refused = assertThrows(TakhinException.class, () -> DirectoryReset.reset(directory, false, false));

        // Then
        assertEquals(ErrorCode.REFUSED, refused.error().code());
        assertTrue(content().containsAll(List.of("tls", "node.json")));
    }

    @Test
    void keepsWhatMayBeTheLastCopyOfRecords() throws IOException {
        // Given
        create("logs/id/orders-0/0.log");
        Files.writeString(directory.resolve("logs/id/orders-0/0.log"), "a record");
        new RemovedMark(3, "c", 9, false, false).write(directory);

        // When
        var refused = assertThrows(TakhinException.class, () -> DirectoryReset.reset(directory, false, false));

        // Then
        assertEquals(ErrorCode.REFUSED, refused.error().code());
        assertTrue(refused.error().hint().startsWith("start the other nodes"), refused.error()::toString);
        assertTrue(content().containsAll(List.of("logs", "removed.json")));
        var kept = DirectoryReset.reset(directory, true, false).kept();
        assertEquals("a record", Files.readString(kept.resolve("logs/id/orders-0/0.log")));
    }

    @Test
    void advisesToRenameTheDirectoryOfAnOnlyNode() throws IOException {
        // Given
        create("logs/id/orders-0/0.log");
        Files.writeString(directory.resolve("logs/id/orders-0/0.log"), "a record");

        // When
        var refused = assertThrows(TakhinException.class, () -> DirectoryReset.reset(directory, true, false));

        // Then
        assertTrue(refused.error().hint().contains("rename the directory"), refused.error()::toString);
        assertTrue(content().contains("logs"));
    }

    @Test
    void findsTheRecordsOfAnOnlyNodeOnALinkedDisk(@TempDir Path volume) throws IOException {
        // Given
        create("meta/offsets");
        Files.createSymbolicLink(directory.resolve("logs"), volume);
        Files.writeString(
                Files.createDirectories(volume.resolve("A".repeat(22) + "/orders-0"))
                        .resolve("0.log"),
                "a record");

        // When
        var refused = assertThrows(TakhinException.class, () -> DirectoryReset.reset(directory, true, false));

        // Then
        assertTrue(refused.error().message().contains("may have the last copy"), refused.error()::toString);
    }

    @Test
    void keepsTheLinkToADiskForTheLogsAndTheOtherFilesOnIt(@TempDir Path volume) throws IOException {
        // Given
        create("node.json", "removed.json");
        Files.createSymbolicLink(directory.resolve("logs"), volume);
        var topic = Files.createDirectory(volume.resolve("A".repeat(22)));
        var notes = Files.writeString(volume.resolve("notes"), "mine");

        // When
        boolean changed = DirectoryReset.reset(directory, false, false).changed();

        // Then
        assertTrue(changed);
        assertFalse(Files.exists(topic));
        assertTrue(Files.exists(notes));
        assertTrue(Files.isSymbolicLink(directory.resolve("logs")));
        Files.delete(notes);
        assertFalse(DirectoryReset.reset(directory, false, false).changed());
    }

    @Test
    void deletesTheCertificateOfARemovedNode() throws IOException {
        // Given
        create("tls/identity.json", "node.json", "raft/meta/log", "removed.json");

        // When
        boolean changed = DirectoryReset.reset(directory, false, false).changed();

        // Then
        assertTrue(changed);
        assertEquals(List.of("await-init", "await-init.copy", "format.json", "format.json.copy", "lock"), content());
    }
}
