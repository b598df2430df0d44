package io.takhin.daemon.app.health;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.ProbeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageChecksTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "disk, can't write a file in",
        "write, a write to Raft group data-0 was refused: the disk has failed",
        "read, a read of orders-0 was refused: the disk has failed"
    })
    void failsWhenTheStorageDoes(String name, String message) throws Exception {
        // Given
        var backend = new FakeBackend();
        backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), new ChangeOptions(false, Duration.ofSeconds(1)))
                .join();
        var logs = Files.createDirectory(directory.resolve("logs"));
        var check = new StorageChecks(backend, directory)
                .all().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .action();
        check.run();

        // When: deleting the directory also shows that the check has left no file
        Files.delete(logs);
        backend.storageFailure = "the disk has failed";

        // Then
        var failure = assertThrows(ProbeException.class, check::run);
        assertTrue(failure.getMessage().startsWith(message), failure.getMessage());
    }

    @Test
    void checksTheFileSystemOfTheRaftLogToo() throws Exception {
        // Given
        Files.createDirectory(directory.resolve("logs"));
        var volume = Files.createDirectory(directory.resolve("volume"));
        var link = Files.createSymbolicLink(directory.resolve("raft"), volume);
        var check =
                new StorageChecks(new FakeBackend(), directory).all().getFirst().action();
        check.run();

        // When
        Files.delete(volume);

        // Then
        var failure = assertThrows(ProbeException.class, check::run);
        assertTrue(failure.getMessage().startsWith("can't write a file in " + link), failure.getMessage());
    }
}
