package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.batchAt;
import static io.takhin.daemon.storage.TestStore.flip;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The partition log of a replica. */
class ReplicaLogTest {

    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0), 3, new TreeMap<>(), 5, null);
    private static final PartitionId PARTITION = TOPIC.partition(0);

    /** The timestamp of all records. */
    private static final long T0 = 1_700_000_000_000L;

    @TempDir
    Path directory;

    /** The state after a power failure. */
    @TempDir
    Path afterwards;

    @Test
    void readsRecordsOfLaterLeadersInASegmentOfAnEarlierRun() throws IOException {
        // Given: a segment that existed at start-up
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");
        }
        try (var store = open(List.of(TOPIC))) {

            // When
            append(store, 3, "b");
            append(store, 4, "c");

            // Then
            assertEquals(List.of("1=b", "2=c"), read(store, 1));
            assertEquals(List.of("2=c"), read(store, 2));
        }
    }

    @Test
    void deletesTheLastSegmentWhenAllRecordsAreTrimmed() throws IOException {
        // Given
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");

            // When
            log(store).trimTo(1);
            store.maintenance().freeSpace();

            // Then
            try (var files = Files.walk(directory)) {
                assertEquals(
                        List.of(),
                        files.map(file -> file.getFileName().toString())
                                .filter(name -> name.endsWith(".log"))
                                .toList());
            }
        }
        try (var store = open(List.of(TOPIC))) {
            append(store, 2, "b");
            assertEquals(List.of("1=b"), read(store, 1));
        }
    }

    @Test
    void appliesASmallMaximumSizeToClientsButNotToCoordinators() throws IOException {
        try (var store = new DiskLogStore(
                StorageOptions.in(directory), new KafkaTopicConfigRules(Map.of("max.message.bytes", "100")))) {
            // Given
            store.open("test", List.of(), (_, _) -> {});
            store.create(TOPIC);
            var value = "x".repeat(5000);

            // Then
            assertInstanceOf(Outcome.Rejected.class, log(store).validate(Records.batch(value), AppendOrigin.CLIENT));
            assertInstanceOf(Outcome.Done.class, log(store).validate(Records.batch(value), AppendOrigin.COORDINATOR));
        }
    }

    @Test
    void readsRecordsAppendedAgainAfterARestartAtAnEarlierOffset() throws IOException {
        // Given: a truncated end, as after a kill
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");
            append(store, 2, "b");
        }
        try (var store = open(List.of(TOPIC))) {

            // When
            log(store).revertTo(1);
            append(store, 2, "b");
            append(store, 5, "c");

            // Then
            assertEquals(List.of("2=c"), read(store, 2));
            assertEquals(List.of("0=a", "1=b", "2=c"), read(store, 0));
        }
    }

    @Test
    void startsAfterAPowerFailureThatFollowedARestartAtAnEarlierOffset() throws IOException {
        // Given: a log of which more was flushed than remains after the power failure
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");
            append(store, 1, "b");
            append(store, 1, "c");
        }
        try (var store = open(List.of(TOPIC))) {
            log(store).revertTo(1);
            TestStore.copyDirectory(directory, afterwards.resolve("logs"));
        }

        // When
        try (var store = open(afterwards.resolve("logs"), List.of(TOPIC))) {

            // Then
            append(store, 2, "d");
            assertEquals(List.of("0=a", "1=d"), read(store, 0));
        }
    }

    @Test
    void startsAfterAPowerFailureThatFollowedAResetToALaterOffset() throws IOException {
        // Given: a log that was reset before a copy, and nothing of the copy is on disk yet
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");
        }
        try (var store = open(List.of(TOPIC))) {
            log(store).resetTo(40);
            TestStore.copyDirectory(directory, afterwards.resolve("logs"));
        }

        // When
        try (var store = open(afterwards.resolve("logs"), List.of(TOPIC))) {

            // Then
            assertEquals(40, log(store).startOffset());
            assertEquals(40, log(store).endOffset());
        }
    }

    @Test
    void compactsAfterARestartThatTruncatedASegmentToItsStart() throws IOException {
        // Given: after a kill the log is truncated to a snapshot, which is the start of its last segment
        var compacted = TOPIC.withConfigs(new TreeMap<>(Map.of(
                "cleanup.policy", "compact", "internal.segment.bytes", "300", "min.cleanable.dirty.ratio", "0.01")));
        try (var store = open(List.of())) {
            store.create(compacted);
            append(store, 1, "a");
        }
        try (var store = open(List.of(compacted))) {
            log(store).revertTo(0);

            // When: the cleaner runs before entries are replayed, and again when there is something to clean
            store.maintenance().compact();
            for (int n = 0; n < 20; n++) {
                append(store, 1, "v" + n);
            }
            store.maintenance().compact();

            // Then
            assertFalse(valuesFrom(log(store), 0).contains("0=v0"));
        }
    }

    @Test
    void appendsCommittedBatchesThatAreLargerThanASegment() throws IOException {
        // Given: segment.bytes was lowered after the leader had accepted the batch
        var small = TOPIC.withConfigs(new TreeMap<>(Map.of("internal.segment.bytes", "300")));
        var large = "x".repeat(1000);
        try (var store = open(List.of())) {
            store.create(small);
            append(store, 1, "a");

            // When
            append(store, 1, large);
            append(store, 1, "b");

            // Then
            assertEquals(List.of("0=a"), read(store, 0));
            assertEquals(List.of("1=" + large), read(store, 1));
            assertEquals(List.of("2=b"), read(store, 2));
        }
    }

    @Test
    void continuesAfterRecordsThatWereCompactedAwayAtTheSource() throws IOException {
        // Given
        try (var store = open(List.of())) {
            store.create(TOPIC);
            append(store, 1, "a");

            // When
            log(store).skipTo(7);
            append(store, 1, "b");
        }

        // Then
        try (var store = open(List.of(TOPIC))) {
            assertEquals(8, log(store).endOffset());

            log(store).revertTo(8);
            assertEquals(List.of("0=a", "7=b"), read(store, 0));
        }
    }

    @Test
    void endsAtTheSnapshotsOffsetEvenIfThePreviousRecordWasCompactedAway() throws IOException {
        // Given: many values of one key, of which compaction keeps the last
        var compacted = TOPIC.withConfigs(new TreeMap<>(Map.of(
                "cleanup.policy", "compact",
                "min.cleanable.dirty.ratio", "0.01",
                "internal.segment.bytes", "300")));
        try (var store = open(List.of())) {
            store.create(compacted);
            for (int n = 0; n < 40; n++) {
                append(store, 1, "v" + n);
            }
            store.maintenance().compact();
            assertFalse(valuesFrom(log(store), 0).contains("19=v19"));

            // When
            log(store).revertTo(20);
        }

        // Then
        try (var store = open(List.of(compacted))) {
            assertEquals(20, log(store).endOffset());
            append(store, 1, "again");
            assertEquals(List.of("20=again"), read(store, 20));
        }
    }

    @Test
    void leavesProducersWithoutTransactionsToTheDataGroup() throws IOException {
        // Given
        try (var store = open(List.of())) {
            store.create(TOPIC);
            var record = new SimpleRecord(new byte[1]);

            // When
            log(store)
                    .appendCommitted(
                            MemoryRecords.withIdempotentRecords(0, Compression.NONE, 7, (short) 0, 0, 1, record)
                                    .buffer());
            log(store)
                    .appendCommitted(
                            MemoryRecords.withTransactionalRecords(1, Compression.NONE, 8, (short) 0, 0, 1, record)
                                    .buffer());

            // Then
            assertEquals(
                    List.of(8L),
                    log(store).producers().stream()
                            .map(ActiveProducer::producerId)
                            .toList());
            assertEquals(1, log(store).lastStableOffset());
        }
    }

    @Test
    void forgetsIdleProducers() throws IOException {
        // Given
        var time = new ManualTime();
        var options = StorageOptions.in(directory);
        try (var store = new DiskLogStore(
                options,
                new KafkaTopicConfigRules(Map.of()),
                new KeptTable(),
                _ -> 10_000,
                time,
                TestStore.withoutPeriodicTasks())) {
            store.open("test", List.of(), (_, _) -> {});
            store.create(TOPIC);
            var marker = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
            log(store)
                    .appendCommitted(
                            MemoryRecords.withEndTransactionMarker(0, time.milliseconds(), 1, 7, (short) 0, marker)
                                    .buffer());

            // When
            time.advanceMs(600_000);
            store.maintenance().expireProducers();
            int active = log(store).producers().size();
            time.advanceMs(600_000);
            store.maintenance().expireProducers();

            // Then
            assertEquals(1, active);
            assertEquals(List.of(), log(store).producers());
        }
    }

    @Test
    void expiresDamagedRecordsByTheTimesThatTheyHad() throws IOException {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given
            var topic = store.create("t", 1, Map.of("retention.ms", "1000"));
            TestStore.append(store.log(topic), batchAt(T0, "a"));
            store.stop();
            flip(store.segments(topic).getFirst(), BatchFormat.MAX_TIMESTAMP + 3);
            store.reopen();

            // When
            long young = store.log(topic).retentionPoint(T0 + 1000);
            long old = store.log(topic).retentionPoint(T0 + 1001);

            // Then
            assertEquals(0, young);
            assertEquals(1, old);
        }
    }

    private DiskLogStore open(List<TopicState> topics) throws IOException {
        return open(directory, topics);
    }

    private static DiskLogStore open(Path directory, List<TopicState> topics) throws IOException {
        var store = new DiskLogStore(StorageOptions.in(directory), new KafkaTopicConfigRules(Map.of()));
        store.open("test", topics, (_, _) -> {});
        return store;
    }

    private static ReplicaLog log(DiskLogStore store) {
        return store.replica(PARTITION).orElseThrow();
    }

    private static void append(DiskLogStore store, int leaderEpoch, String value) throws IOException {
        var batch = Records.batch(value);
        MemoryRecords.readableRecords(batch).batches().forEach(header -> {
            header.setLastOffset(log(store).endOffset());
            header.setPartitionLeaderEpoch(leaderEpoch);
        });
        log(store).appendCommitted(batch);
    }

    private static List<String> read(DiskLogStore store, long offset) throws IOException {
        return Records.valuesIn(Records.done(log(store).read(Records.readAt(offset))));
    }
}
