package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.daemon.port.log.RemovalRule.Need;
import io.takhin.daemon.storage.log.Trash;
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
        trash.takeLog(PARTITION, log, 0);
        start();

        trash.deleteDue();
        assertEquals(1, entriesAfter(Duration.ofDays(2), Need.MAY_BE_LAST_COPY));
        assertEquals(Set.of(PARTITION), trash.copies().keySet());
        assertEquals(0, entriesAfter(Duration.ZERO, Need.SPARE));
    }

    @Test
    void keepsALogForADayAlsoIfTheRecoveryIsAcknowledgedAtOnce() throws IOException {
        trash.takeLog(PARTITION, log, 60_000);
        assertEquals(1, entriesAfter(Duration.ZERO, Need.KEPT));
        start();

        assertEquals(1, entriesAfter(Duration.ofHours(23), Need.SPARE));
        assertEquals(1, entriesAfter(Duration.ofDays(2), Need.KEPT));
        assertEquals(0, entriesAfter(Duration.ZERO, Need.SPARE));
    }

    @Test
    void freesWhatWasDeletedWhateverItsName() throws IOException {
        trash.take(Files.createDirectory(logs.resolve("stray-cats-0")), 0);

        assertEquals(0, entriesAfter(Duration.ZERO, Need.KEPT));
    }

    @Test
    void deletesALogThatCannotBeMovedOnlyIfItIsSpare() throws IOException {
        Files.delete(logs.resolve(".trash"));
        Files.createFile(logs.resolve(".trash"));

        trash.follow(RemovalRule.always(Need.MAY_BE_LAST_COPY));
        assertThrows(IOException.class, () -> trash.takeLog(PARTITION, log, 0));
        assertTrue(Files.exists(log));

        trash.follow(RemovalRule.NONE);
        trash.takeLog(PARTITION, log, 0);
        assertFalse(Files.exists(log));
    }

    @Test
    void keepsOnlyTheLongestOfEqualEnds() throws IOException {
        trash.follow(RemovalRule.always(Need.KEPT));

        for (var content : List.of("-ab", "-abc", "-abc", "-a")) {
            trash.truncating(PARTITION, Files.writeString(log.resolve("0.log"), content), 1);
        }
        assertEquals(1, entriesAfter(Duration.ZERO, Need.KEPT));
        assertEquals(
                "abc", Files.readString(trash.copies().get(PARTITION).getFirst().resolve("0.log")));

        trash.truncating(PARTITION, Files.writeString(log.resolve("0.log"), "-ax"), 1);
        assertEquals(2, entriesAfter(Duration.ZERO, Need.KEPT));
    }

    @Test
    void aStartKeepsTheEndsOfLogsOnlyAfterAnInterruptedCopy() throws IOException {
        var segment = Files.writeString(log.resolve("0.log"), "abc");
        trash.truncating(PARTITION, segment, 1);
        assertEquals(Set.of(), trash.copies().keySet());

        trash.copyInterrupted();
        entriesAfter(Duration.ofDays(2), Need.KEPT);
        start();
        trash.truncating(PARTITION, segment, 1);

        assertEquals(Set.of(PARTITION), trash.copies().keySet());
        assertEquals(0, entriesAfter(Duration.ZERO, Need.SPARE));
    }

    private int entriesAfter(Duration duration, Need need) {
        trash.follow(RemovalRule.always(need));
        time.advanceMs(duration.toMillis());
        trash.deleteDue();
        return logs.resolve(".trash").toFile().list().length;
    }
}
