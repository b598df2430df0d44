package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.DaemonStart;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.file.FreeSpaceGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogsVolumeTest {

    @TempDir
    private Path data;

    private void start(String mountOfLogs) throws IOException {
        Files.createDirectories(data.resolve("logs"));
        new LogsVolume(data, directory -> Path.of(directory.equals(data) ? "/var" : mountOfLogs)).require();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/var", "/mnt", "/"})
    void refusesToStartUntilTheVolumeIsMountedOrGivenUp(String beneath) throws IOException {
        // Given
        start("/mnt/logs");

        // When
        var refusal = assertThrows(TakhinException.class, () -> start(beneath));

        // Then
        assertTrue(refusal.error().message().endsWith("is no longer on the file system at /mnt/logs"));
        assertThrows(TakhinException.class, () -> start(beneath));
        start("/mnt/logs");
        new LogsVolume(data).file().delete();
        start(beneath);
    }

    @Test
    void aVolumeThatIsUnmountedWhileTheNodeRunsIsMissingAndHasNoRoomForCopies() throws IOException {
        // Given
        Files.createDirectories(data.resolve("logs"));
        var mountOfLogs = new AtomicReference<>("/mnt/logs");
        var volume = new LogsVolume(data, directory -> Path.of(directory.equals(data) ? "/var" : mountOfLogs.get()));
        var reports = new ArrayList<String>();
        var space = new FreeSpaceGuard(volume.guard(() -> 1000, missing -> reports.add(missing.getMessage())), 0);
        assertTrue(space.hasRoomFor(100));

        // When
        mountOfLogs.set("/var");
        space.check();

        // Then
        assertFalse(space.hasRoomFor(100));
        assertEquals(
                List.of("the volume of the partition logs is missing: " + data.resolve("logs")
                        + " is no longer on the file system at /mnt/logs"),
                reports);
    }

    @Test
    void refusesOldLogsBeneathTheMountPoint() throws IOException {
        // Given
        start("/mnt/logs");
        Files.createDirectory(data.resolve("logs/topic"));

        // When
        assertThrows(TakhinException.class, () -> start("/var"));

        // Then
        assertTrue(Files.exists(data.resolve(LogsVolume.FILE)));
    }

    @Test
    void refusesADanglingLink() throws IOException {
        // Given
        Files.createSymbolicLink(data.resolve("logs"), data.resolve("unmounted"));

        // When
        var refusal = assertThrows(TakhinException.class, new LogsVolume(data)::require);

        // Then
        assertEquals(ErrorCode.REFUSED, refusal.error().code());
        assertFalse(Files.exists(data.resolve("unmounted")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void findsTheMountPointBehindALink() throws IOException {
        // Given
        Files.createSymbolicLink(data.resolve("logs"), Path.of("/proc/self"));

        // When
        new LogsVolume(data).require();

        // Then
        assertEquals("/proc", new LogsVolume(data).file().read().orElseThrow().mountPoint());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anyCommandThatLocksTheDirectoryRecordsTheVolume() throws IOException {
        // Given
        DirectoryFormat.mark(data);
        Files.createSymbolicLink(data.resolve("logs"), Path.of("/proc/self/ns"));

        // When
        DataDirectory.take(data).close();

        // Then
        assertEquals("/proc", new LogsVolume(data).file().read().orElseThrow().mountPoint());
    }

    @Test
    void noCommandUsesADirectoryWithoutItsVolume() throws IOException {
        // Given
        var flags =
                Map.of("--id", "1", "--data-dir", data.toString(), "--admin", "127.0.0.1:0", "--kafka", "127.0.0.1:0");
        var configuration = ConfigLoader.load(new ConfigSources(null, false, flags, Map.of()))
                .configuration();
        new LogsVolume(data).file().write(new LogsVolume.Content("/mnt/logs"));

        // When
        var refusals = List.of(
                assertThrows(TakhinException.class, () -> DaemonStart.attempt(configuration), "start"),
                assertThrows(TakhinException.class, () -> DataDirectory.take(data), "any command"),
                assertThrows(TakhinException.class, () -> DirectoryReset.reset(data, true, false), "reset"));

        // Then
        for (var refusal : refusals) {
            assertTrue(refusal.error().message().endsWith("file system at /mnt/logs"), refusal::toString);
        }
        assertFalse(Files.exists(data.resolve("logs")));
    }
}
