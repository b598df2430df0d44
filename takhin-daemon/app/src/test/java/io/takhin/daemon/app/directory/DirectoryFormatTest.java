package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.FormatRange;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.app.DaemonStart;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.app.restore.DirectoryRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryFormatTest {

    private static final FileTime LONG_AGO = FileTime.fromMillis(0);
    private static final String NO_VERSION =
            "has data but no version in format.json: only if this release wrote it, write {\"version\":13} to that"
                    + " file";

    /** The versions that a later release reads. */
    private static final FormatRange LATER = new FormatRange(13, 15);

    /** The file as a later release may write it. */
    private record LaterContent(
            List<String> features, int version, @Nullable String release) {}

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"node.json", "meta/commands/0.log", "removed.json", "tls/node.pem"})
    void refusesDataWithoutAVersion(String file) throws IOException {
        // Given
        write("data/lock", "1");
        write("data/" + file, "old");

        // Then
        assertRefusedAndUntouched(NO_VERSION);
    }

    @Test
    void refusesPartitionLogsWithoutTheRestOfTheirDirectory() throws IOException {
        // Given
        write("data/logs/id/t-0/0.log", "old");

        // Then
        assertRefusedAndUntouched(
                "has only partition logs, which a node can't use alone: put its other files back. If they are lost,"
                        + " move everything in logs, including hidden files, to another directory, and read the records"
                        + " from there with takhin node restore-topic");
    }

    @Test
    void leavesASeparateRaftLogUntouched() throws IOException {
        // Given
        write("volume/raft/group/log", "old");
        Files.createSymbolicLink(Files.createDirectory(data()).resolve("raft"), directory.resolve("volume/raft"));

        // Then
        assertRefusedAndUntouched(NO_VERSION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}"})
    void namesAFileThatHasLostItsVersion(String content) throws IOException {
        // Given
        write("data/format.json", content);
        write("data/node.json", "new");

        // Then
        assertRefusedAndUntouched(NO_VERSION);
    }

    @Test
    void offersNoBackupForDataWithoutAVersion() throws IOException {
        // Given
        write("data/node.json", "old");

        // When
        var hint = String.valueOf(assertThrows(TakhinException.class, () -> DirectoryFormat.require(data()))
                .error()
                .hint());

        // Then
        assertTrue(hint.contains("their backups can't be restored") && hint.contains("takhin mirror create"), hint);
        assertFalse(hint.contains("takhin backup"), hint);
    }

    @Test
    void refusesANewerFormatAlsoWithoutData() throws IOException {
        // Given
        write("data/format.json", "{\"version\":99}");

        // Then
        assertRefusedAndUntouched(
                "needs a newer release of takhin than this one (it has format 99, and this release reads up to 13)");
    }

    @ParameterizedTest
    @CsvSource({"0.9.0,takhin 0.9.0 or later", ",a newer release of takhin than this one"})
    void namesTheReleaseThatANewerFormatNeedsWhateverElseItsFilesHave(@Nullable String release, String needed)
            throws IOException {
        // Given
        Files.createDirectory(data());
        for (var name : List.of("format.json", "node.json", "logs-volume", "restore.json")) {
            new StateFile<>(data().resolve(name), LaterContent.class)
                    .write(new LaterContent(List.of("x"), 14, release));
        }

        // Then
        assertRefusedAndUntouched("needs " + needed + " (it has format 14, and this release reads up to 13)");
    }

    @Test
    void keepsWhatALaterReleaseHasAddedToAReadableVersion() throws IOException {
        // Given
        var file = Files.createDirectory(data()).resolve("format.json");
        new StateFile<>(file, LaterContent.class).write(new LaterContent(List.of("x"), 13, "0.2.0"));
        var before = Files.readString(file);

        // When
        DataDirectory.take(data()).close();

        // Then
        assertEquals(before, Files.readString(file));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLaterReleaseKeepsTheVersionSoThatTheNodeCanGoBack(boolean writtenByOperator) throws IOException {
        // Given
        write("data/node.json", "new");
        if (writtenByOperator) {
            write("data/format.json", "{\"version\":13}");
        } else {
            DirectoryFormat.mark(data());
        }

        // When
        DirectoryFormat.require(data(), LATER);
        DirectoryFormat.mark(data(), LATER);

        // Then
        assertTrue(Files.readString(data().resolve("format.json")).contains("\"content\":{\"version\":13}"));
        assertDoesNotThrow(() -> DirectoryFormat.require(data()));
    }

    @Test
    void givesADirectoryOfAnEarlierFormatWithoutDataItsOwnVersion() throws IOException {
        // Given
        write("data/format.json", "{\"version\":2}");

        // When
        DataDirectory.take(data()).close();

        // Then
        assertTrue(Files.readString(data().resolve("format.json")).contains("\"content\":{\"version\":13}"));
    }

    @Test
    void acceptsADirectoryWithoutDataAndLaterItsOwnData() throws IOException {
        // Given
        write("data/lock", "1");
        Files.createDirectories(data().resolve("logs/lost+found"));

        // When
        DataDirectory.take(data()).close();
        write("data/node.json", "new");

        // Then
        assertDoesNotThrow(() -> DirectoryFormat.require(data()));
    }

    @Test
    void refusesDataInAnEarlierFormat() throws IOException {
        // Given
        write("data/format.json", "{\"version\":2}");
        write("data/node.json", "old");

        // Then
        assertRefusedAndUntouched(
                "was written by an earlier build of takhin (format 2; this release reads formats from 13 on)");
    }

    private void assertRefusedAndUntouched(String reason) throws IOException {
        for (var path : tree()) {
            Files.setLastModifiedTime(path, LONG_AGO);
        }
        commands().forEach((name, command) -> {
            var refused = assertThrows(TakhinException.class, command, name).error();
            assertEquals(ErrorCode.REFUSED, refused.code(), name);
            assertEquals("data directory " + data() + " " + reason, refused.message(), name);
        });
        for (var path : tree()) {
            assertEquals(LONG_AGO, Files.getLastModifiedTime(path), path::toString);
        }
    }

    private Map<String, Executable> commands() {
        var flags = Map.of("--id", "1", "--data-dir", data().toString());
        var configuration = ConfigLoader.load(new ConfigSources(null, false, flags, Map.of()))
                .configuration();
        return Map.of(
                "serve", () -> DaemonStart.attempt(configuration),
                "init", () -> init(flags, DirectoryInit.Topics.REFUSE),
                "init --convert", () -> init(flags, DirectoryInit.Topics.CONVERT),
                "node reset", () -> DirectoryReset.reset(data(), true, false),
                "backup restore", () -> DirectoryRestore.requireEmpty(data()));
    }

    private static void init(Map<String, String> flags, DirectoryInit.Topics topics) throws IOException {
        DirectoryInit.prepare(Optional.empty(), flags, Map.of(), topics, false);
    }

    private Path data() {
        return directory.resolve("data");
    }

    private List<Path> tree() throws IOException {
        try (var paths = Files.walk(directory)) {
            return paths.toList();
        }
    }

    private void write(String name, String content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
