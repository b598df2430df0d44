package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.done;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery.AtTime;
import io.takhin.daemon.port.log.OffsetQuery.EndOfEpoch;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is flushed, and when. */
class LogFlushTest {

    /** More logs than are flushed one by one. */
    private static final int MANY = 120;

    @TempDir
    Path temporary;

    @Test
    void flushesManyLogsAtOnce() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", MANY, Map.of());
            for (var partition : topic.partitions().toList()) {
                append(log(store, partition), batch("a", "b"));
            }

            // When
            store.store().flush(topic.partitions().toList());
            append(store.log(topic), batch("c"));

            // Then
            for (var partition : topic.partitions().toList()) {
                assertEquals(2, syncedEnd(store, partition));
            }

            store.crash();
            store.reopen();
            store.log(topic).advanceHighWatermark(3);
            assertEquals(List.of("0=a", "1=b", "2=c"), valuesFrom(store.log(topic), 0));
        }
    }

    @Test
    void restoresLeaderEpochsAfterACrash() throws Exception {

        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 2, Map.of());
            appendToAll(store, topic, 1);
            appendToAll(store, topic, 4);
            store.store().flush(topic.partitions().toList());
            store.store().maintenance().checkpoint();

            appendToAll(store, topic, 6);

            // When
            store.crash();
            store.reopen();

            // Then
            for (var partition : topic.partitions().toList()) {
                var log = log(store, partition);
                log.advanceHighWatermark(3);
                assertEquals(new OffsetAt(1, -1, 1), log.offsetAt(new EndOfEpoch(3)));
                assertEquals(new OffsetAt(2, -1, 4), log.offsetAt(new EndOfEpoch(4)));
                assertEquals(new OffsetAt(3, -1, 6), log.offsetAt(new EndOfEpoch(6)));
            }
        }
    }

    @Test
    void growsIndexesWithTheirSegment() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 1, Map.of());
            var large = "x".repeat(8000);

            // When

            for (int i = 0; i < 3000; i++) {
                append(store.log(topic), TestStore.batchAt(1_700_000_000_000L + i, large));
            }

            // Then
            assertEquals(1, store.segments(topic).size());
            assertLookUps(store.log(topic));

            // When
            store.log(topic).revertTo(2500);
            for (int i = 2500; i < 3000; i++) {
                append(store.log(topic), TestStore.batchAt(1_700_000_000_000L + i, large));
            }

            // Then
            assertLookUps(store.log(topic));
            store.restart();
            store.log(topic).advanceHighWatermark(3000);
            assertLookUps(store.log(topic));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, MANY})
    void flushesTheOtherLogsIfOneFails(int partitions) throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", partitions, Map.of());
            appendToAll(store, topic, 0);
            var obstacle = Files.createDirectory(store.directory(topic).resolve("manifest.tmp"));

            // When
            var failures = store.store().flush(topic.partitions().toList());

            // Then
            assertEquals(Set.of(topic.partition(0)), failures.keySet());
            assertEquals(0, syncedEnd(store, topic.partition(0)));
            assertEquals(1, syncedEnd(store, topic.partition(1)));
            Files.delete(obstacle);
            assertEquals(Map.of(), store.store().flush(failures.keySet()));
        }
    }

    @Test
    void flushesAfterTheNumberOfRecordsThatTheTopicNames() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var log = store.log(store.create("orders", 1, Map.of("flush.messages", "3")));

            // When
            for (int n = 0; n < 5; n++) {
                append(log, batch("a"));
            }

            // Then
            assertEquals(3, syncedEnd(store, log.id()));
        }
    }

    @Test
    void keepsTheIndexOfASegmentThatHasGrownPastATrim() throws Exception {
        try (var store = new TestStore(temporary.resolve("logs"))) {
            // Given
            var topic = store.create("orders", 1, Map.of());
            append(store.log(topic), batch("a"));
            store.store().maintenance().checkpoint();
            for (int n = 0; n < 60; n++) {
                append(store.log(topic), batch("x".repeat(9000)));
            }

            // When
            store.trim(topic, 1);

            // Then
            assertTrue(Files.exists(store.segment(topic, 0, ".blocks")));
        }
    }

    private static void assertLookUps(PartitionLog log) throws IOException {
        for (int offset : List.of(0, 171, 1300, 2501, 2999)) {
            assertEquals(
                    offset,
                    TestStore.records(TestStore.read(log, offset)).getFirst().offset());
            assertEquals(
                    offset,
                    log.offsetAt(new AtTime(1_700_000_000_000L + offset)).offset());
        }
    }

    private static void appendToAll(TestStore store, TopicState topic, int leaderEpoch) throws IOException {
        for (var partition : topic.partitions().toList()) {
            done(TestStore.write(log(store, partition), batch("a"), AppendOrigin.CLIENT, leaderEpoch));
        }
    }

    private static ReplicaLog log(TestStore store, PartitionId partition) {
        return store.store().replica(partition).orElseThrow();
    }

    private static long syncedEnd(TestStore store, PartitionId partition) throws IOException {
        var stored = new SyncedOffsets(store.offsetsFile());
        stored.open(_ -> true);
        return stored.get(partition).offsets().endOffset();
    }
}
