package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLogStoreTest {

    @TempDir
    Path temporary;

    @Test
    void keepsRecordsAcrossACleanRestart() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 2, Map.of());
            append(store.log(topic), batch("a", "b"));
            append(store.log(topic), batch("c"));

            // When
            store.restart();

            // Then
            var log = store.log(topic);
            log.advanceHighWatermark(log.endOffset());
            assertEquals(List.of("0=a", "1=b", "2=c"), valuesFrom(log, 0));
            assertEquals(3, append(log, batch("d")).baseOffset());
        }
    }

    @Test
    void onlyTheLastRecordsOfARecentlyWrittenLogAreItsTail() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var log = store.log(store.create("orders", 1, Map.of()));
            for (int n = 0; n < 20; n++) {
                append(log, batch("a".repeat(1_000_000)));
            }
            log.advanceHighWatermark(20);

            // When
            var recently = List.of(log.isAtTail(0), log.isAtTail(19), log.isAtTail(20));
            store.time.advanceMs(120_000);

            // Then
            assertEquals(List.of(false, true, true), recently);
            assertEquals(List.of(false, true), List.of(log.isAtTail(19), log.isAtTail(20)));
        }
    }

    @Test
    void keepsWrittenRecordsAcrossACrash() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 1, Map.of());
            append(store.log(topic), batch("a", "b"));

            // When
            store.crash();
            store.reopen();

            // Then
            var log = store.log(topic);
            log.advanceHighWatermark(log.endOffset());
            assertEquals(List.of("0=a", "1=b"), valuesFrom(log, 0));
        }
    }

    @Test
    void deletesATopicImmediatelyAndItsFilesLater() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 3, Map.of());
            append(store.log(topic), batch("a"));

            // When
            store.store().delete(topic);

            // Then
            assertEquals(Optional.empty(), store.store().log(topic.partition(0)));
            assertEquals(Set.of(), store.store().partitions());
            assertFalse(Files.exists(store.directory(topic)));
            var trash = store.directory.resolve(".trash").toFile();
            store.store().maintenance().freeSpace();
            assertEquals(1, trash.list().length);
            store.time.advanceMs(60_000);
            store.store().maintenance().freeSpace();
            assertEquals(0, trash.list().length);
        }
    }

    @Test
    void goesOnReportingOrphansThatHaveMovedToTheTrash() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var gone = store.create("gone", 1, Map.of());
            append(store.log(gone), batch("b"));
            store.forget(gone);
            store.restart();

            // When
            store.store().moveOrphansToTrash();
            store.restart();

            // Then
            assertTrue(store.store().orphans().orElseThrow().contains(".trash/orphan-" + gone.id()));
            assertEquals(1, store.store().acknowledgeOrphans());
            assertEquals(Optional.empty(), store.store().orphans());
        }
    }

    @Test
    void keepsAndReportsTheLogsOfUnknownTopicsUntilTheyAreAcknowledged() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var kept = store.create("kept", 1, Map.of());
            var gone = store.create("gone", 1, Map.of());
            append(store.log(kept), batch("a"));
            append(store.log(gone), batch("b"));
            store.forget(gone);

            // When
            store.restart();

            // Then
            assertEquals(Set.of(kept.partition(0)), store.store().partitions());
            assertTrue(store.store()
                    .orphans()
                    .orElseThrow()
                    .startsWith(store.directory(gone).getParent() + " has records"));
            assertTrue(Files.exists(store.directory(gone)));
            assertEquals(1, store.store().acknowledgeOrphans());
            assertEquals(Optional.empty(), store.store().orphans());
            assertFalse(Files.exists(store.directory(gone)));
        }
    }

    @Test
    void completesAReadInProgressAfterTheTopicWasDeleted() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 1, Map.of());
            var log = store.log(topic);
            append(log, batch("a"));
            var read = TestStore.read(log, 0);

            // When
            store.store().delete(topic);

            // Then
            assertEquals(1, TestStore.records(read).size());
            assertThrows(IOException.class, () -> append(log, batch("b")));
        }
    }

    @Test
    void readsDuringAppendsAfterARestart() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 1, Map.of("internal.segment.bytes", "2000"));
            for (int n = 0; n < 200; n++) {
                append(store.log(topic), batch("v" + n));
            }
            store.restart();
            var log = store.log(topic);
            log.advanceHighWatermark(log.endOffset());

            // When
            var readers = new ArrayList<FutureTask<Integer>>();
            for (int n = 0; n < 4; n++) {
                int from = n * 50;
                var reader = new FutureTask<>(() -> valuesFrom(log, from).size());
                readers.add(reader);
                Thread.ofPlatform().name("takhin-test-reader-" + n).start(reader);
            }
            for (int n = 200; n < 400; n++) {
                append(log, batch("v" + n));
            }

            // Then
            for (int n = 0; n < 4; n++) {
                assertTrue(readers.get(n).get(30, TimeUnit.SECONDS) >= 200 - n * 50);
            }
            var all = valuesFrom(log, 0);
            assertEquals(400, all.size());
            assertEquals("399=v399", all.getLast());
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 0", "1, 3"})
    void keepsWrittenRecordsAfterAGapOrInANewEpochAcrossACrash(long offset, int epoch) throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("mirrored", 1, Map.of());
            append(store.log(topic), batch("a"));
            store.log(topic).appendHidden(batch("b").putLong(0, offset).putInt(BatchFormat.LEADER_EPOCH, epoch));

            // When
            store.crash();
            store.reopen();

            // Then
            assertEquals(List.of("0=a", offset + "=b"), valuesFrom(store.log(topic), 0));
        }
    }
}
