package io.takhin.daemon.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.storage.ManualTime;
import io.takhin.daemon.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrashTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(-1, 2), 3);

    @TempDir
    private Path logs;

    private final ManualTime time = new ManualTime();
    private Trash trash;
    private Path log;

    @BeforeEach
    void start() throws IOException {
        log = Files.createDirectories(logs.resolve("x".repeat(249) + "-3"));
        trash = new Trash(logs, time);
        trash.open();
    }

    @Test
    void keepsAMovedLogOverARestartWhileItMayBeTheLastCopy() throws IOException {
        trash.takeLog(PARTITION, log, RecoveryNeed.SPARE, 0);
        start();

        trash.deleteDue();
        assertEquals(1, entriesAfter(Duration.ofDays(2), RecoveryNeed.MAY_BE_LAST_COPY));
        assertEquals(Set.of(PARTITION), trash.copies().keySet());
        assertEquals(0, entriesAfter(Duration.ZERO, RecoveryNeed.SPARE));
    }

    @Test
    void repeatsARenameThatHasFailed() throws IOException {
        var disk = new MemoryDisk();
        trash = new Trash(Files.createDirectories(disk.getPath("/logs")), time);
        trash.takeLog(PARTITION, Files.createDirectory(disk.getPath("/logs/t-3")), RecoveryNeed.SPARE, 0);
        trash.follow(_ -> RecoveryNeed.KEPT);
        var before = trash.copies();

        disk.fillAfter(0);
        trash.deleteDue();
        assertEquals(before, trash.copies());
        disk.resume();
        trash.deleteDue();

        assertEquals(
                TrashName.Kind.STRAY,
                TrashName.parse(trash.copies().get(PARTITION).getFirst()).kind());
    }

    @Test
    void keepsALogForADayAlsoIfTheRecoveryIsAcknowledgedAtOnce() throws IOException {
        trash.takeLog(PARTITION, log, RecoveryNeed.SPARE, 60_000);
        assertEquals(1, entriesAfter(Duration.ZERO, RecoveryNeed.KEPT));
        start();

        assertEquals(1, entriesAfter(Duration.ofHours(23), RecoveryNeed.SPARE));
        assertEquals(1, entriesAfter(Duration.ofDays(2), RecoveryNeed.KEPT));
        assertEquals(0, entriesAfter(Duration.ZERO, RecoveryNeed.SPARE));
    }

    @Test
    void freesWhatWasDeletedWhateverItsName() throws IOException {
        trash.take(Files.createDirectory(logs.resolve("stray-cats-0")), 0);

        assertEquals(0, entriesAfter(Duration.ZERO, RecoveryNeed.KEPT));
    }

    @Test
    void deletesALogThatCannotBeMovedOnlyIfItIsSpare() throws IOException {
        Files.delete(logs.resolve(".trash"));
        Files.createFile(logs.resolve(".trash"));

        assertThrows(IOException.class, () -> trash.takeLog(PARTITION, log, RecoveryNeed.MAY_BE_LAST_COPY, 0));
        assertTrue(Files.exists(log));

        trash.takeLog(PARTITION, log, RecoveryNeed.SPARE, 0);
        assertFalse(Files.exists(log));
    }

    @Test
    void keepsOnlyTheLongestOfEqualEnds() throws IOException {

        for (var content : List.of("-ab", "-abc", "-abc", "-a")) {
            trash.keepEnd(PARTITION, Files.writeString(log.resolve("0.log"), content), 1, RecoveryNeed.KEPT);
        }
        assertEquals(1, entriesAfter(Duration.ZERO, RecoveryNeed.KEPT));
        assertEquals(
                "abc", Files.readString(trash.copies().get(PARTITION).getFirst().resolve("0.log")));

        trash.keepEnd(PARTITION, Files.writeString(log.resolve("0.log"), "-ax"), 1, RecoveryNeed.KEPT);
        assertEquals(2, entriesAfter(Duration.ZERO, RecoveryNeed.KEPT));
    }

    private int entriesAfter(Duration duration, RecoveryNeed need) {
        trash.follow(_ -> need);
        time.advanceMs(duration.toMillis());
        trash.deleteDue();
        return logs.resolve(".trash").toFile().list().length;
    }
}
