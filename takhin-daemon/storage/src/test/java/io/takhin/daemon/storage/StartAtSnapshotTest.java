package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs of replicas after a kill, opened at the end offset of a snapshot. */
class StartAtSnapshotTest {

    private static final TopicState TOPIC = new TopicState(
            new TopicId(1, 2),
            "orders",
            List.of(0),
            3,
            new TreeMap<>(Map.of("internal.segment.bytes", "900")),
            5,
            null);
    private static final PartitionId PARTITION = TOPIC.partition(0);
    private static final long TIME_MS = 1_700_000_000_000L;
    private static final int ROUNDS = 4;

    @TempDir
    Path directory;

    /** The directory after the kill. */
    @TempDir
    Path killed;

    /** What the log contained at each end of a batch. */
    private final TreeMap<Long, List<String>> states = new TreeMap<>();

    private final List<ByteBuffer> batches = new ArrayList<>();

    /** Fills a log of several segments with batches of all kinds and copies the files while it is open. */
    @BeforeEach
    void killAStoreThatHasFlushedEverything() throws IOException {
        try (var store = open(directory, Map.of())) {
            var _ = store.settle(TOPIC, PARTITION, Claims.replicated(OffsetRange.EMPTY));
            states.put(0L, describe(log(store)));
            for (int round = 0; round < ROUNDS; round++) {
                // The timestamps of some batches are lower than those before.
                long timeMs = TIME_MS + 1000L * (round % 2 == 0 ? round : round - 2);
                append(store, round, Records.batchAt(timeMs, "plain-" + round, "second"));
                append(store, round, Records.idempotentAt(timeMs + 5, 7, 0, 2 * round, "a", "b"));
                var inTransaction = TestStore.recordsOf(timeMs + 3, "c");
                append(
                        store,
                        round,
                        MemoryRecords.withTransactionalRecords(Compression.NONE, 8, (short) 0, round, inTransaction)
                                .buffer());
                append(store, round, Records.batchAt(timeMs + 9, "between"));
                var end = round % 3 == 0 ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
                append(
                        store,
                        round,
                        MemoryRecords.withEndTransactionMarker(
                                        timeMs + 9, 8, (short) 0, new EndTransactionMarker(end, 1))
                                .buffer());
            }
            assertEquals(Map.of(), store.flush(List.of(PARTITION)));
            TestStore.copyDirectory(directory, killed.resolve("logs"));
        }
    }

    @Test
    void theLogIsAsItWasAtAnyEndOffsetAndContinuesFromThere() throws IOException {
        for (long end : states.keySet()) {
            // Given
            var copy = copy("at-" + end);

            // When
            try (var store = open(copy, Map.of(PARTITION, end))) {

                // Then
                var log = log(store);
                assertEquals(end, log.endOffset());
                assertEquals(end, log.highWatermark());
                log.revertTo(end);
                assertEquals(states.get(end), describe(log), "at " + end);
                for (var batch : batches) {
                    if (batch.getLong(0) >= end) {
                        log.appendCommitted(batch.duplicate());
                    }
                }
                assertEquals(states.lastEntry().getValue(), describe(log), "at " + end + ", then the rest again");
            }
            try (var store = open(copy, Map.of(PARTITION, states.lastKey()))) {
                log(store).revertTo(states.lastKey());
                assertEquals(states.lastEntry().getValue(), describe(log(store)), "after a clean shutdown");
            }
        }
    }

    @Test
    void aLogThatNoSnapshotNamesIsContinuedByItsNextClaim() throws IOException {
        // Given: the partition came to this node after the snapshot, which has only its topic
        long end = states.higherKey(0L);
        try (var store = open(copy("unnamed"), Map.of())) {
            // When
            var fate = store.settle(TOPIC, PARTITION, Claims.replicated(new OffsetRange(0, end)));

            // Then
            assertEquals(LogFate.Action.TRUNCATE, fate.action());
            assertEquals(states.get(end), describe(log(store)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void discardsFilesAndBytesThatTheManifestDoesNotName(boolean inNewFile) throws IOException {
        // Given: a valid batch that continues the log
        var copy = copy("longer");
        long end = states.lastKey();
        var named = segmentSizes(copy);
        var file = inNewFile ? named.lastKey().resolveSibling("%020d.log".formatted(end)) : named.lastKey();
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            channel.write(Records.batchAt(TIME_MS, "unnamed").putLong(0, end).putInt(BatchFormat.LEADER_EPOCH, ROUNDS));
        }

        // When
        try (var store = open(copy, Map.of(PARTITION, end))) {
            // Then
            assertEquals(states.get(end), describe(log(store)));
            assertEquals(named, segmentSizes(copy));
            assertEquals(Map.of(), store.damages());
        }
    }

    @Test
    void keepsTheRecordsAfterTheSnapshotIfTheirEntriesMayBeLost() throws IOException {
        // Given: flushed and other batches after the snapshot
        var copy = copy("kept");
        long end = states.higherKey(0L);
        Files.write(segmentSizes(copy).lastKey(), new byte[100], StandardOpenOption.APPEND);
        long removed =
                100 + batches.stream().skip(1).mapToLong(ByteBuffer::remaining).sum();

        // When
        try (var store = store(copy)) {
            store.follow(_ -> RecoveryNeed.KEPT);
            assertEquals(
                    Map.of(),
                    store.openAll(
                            List.of(TOPIC), Map.of(PARTITION, Claims.synced(new OffsetRange(0, end))), (_, _) -> {}));
            log(store).revertTo(end);
        }

        // Then
        try (var files = Files.walk(copy.resolve(".trash"))) {
            assertEquals(
                    removed,
                    files.filter(file -> file.toString().contains("stray-") && Files.isRegularFile(file))
                            .mapToLong(file -> file.toFile().length())
                            .sum());
        }
    }

    private static NavigableMap<Path, Long> segmentSizes(Path logs) throws IOException {
        var sizes = new TreeMap<Path, Long>();
        try (var files = Files.newDirectoryStream(logs.resolve(TOPIC.id() + "/orders-0"), "*.log")) {
            for (var file : files) {
                sizes.put(file, Files.size(file));
            }
        }
        return sizes;
    }

    @Test
    void damageAfterTheEndOffsetIsIgnored() throws IOException {
        for (long end : states.subMap(9L, 21L).keySet()) {
            // Given: a power failure lost the contents of everything after the end offset, but not the size
            var copy = killed.resolve("damaged-" + end);
            try (var store = open(copy("live-" + end), Map.of(PARTITION, end))) {
                for (var batch : batches) {
                    if (batch.getLong(0) >= end) {
                        log(store).appendCommitted(batch.duplicate());
                    }
                }
                TestStore.copyDirectory(killed.resolve("live-" + end), copy);
            }
            loseFrom(copy, end);

            // When
            try (var store = open(copy, Map.of(PARTITION, end))) {

                // Then
                log(store).revertTo(end);
                assertEquals(states.get(end), describe(log(store)), "at " + end);
            }
        }
    }

    @Test
    void aLogThatWasTruncatedSinceTheSnapshotIsReportedAndKeepsItsSyncedRecords() throws IOException {
        // Given: records before the end offset were written again and may not be on disk
        var copy = copy("truncated");
        long end = states.lastKey();
        try (var store = open(copy, Map.of(PARTITION, end))) {
            long earlier = states.higherKey(0L);
            log(store).revertTo(earlier);
            for (var batch : batches) {
                if (batch.getLong(0) >= earlier) {
                    log(store).appendCommitted(batch.duplicate());
                }
            }
            TestStore.copyDirectory(copy, killed.resolve("again"));
        }
        loseFrom(killed.resolve("again"), states.higherKey(states.higherKey(0L)));

        // When
        try (var store = store(killed.resolve("again"))) {
            var offsets = new OffsetRange(0, end);
            var failures = store.openAll(List.of(TOPIC), Map.of(PARTITION, Claims.synced(offsets)), (_, _) -> {});

            // Then
            assertInstanceOf(DamagedLogException.class, failures.get(PARTITION));
            assertEquals(
                    LogFate.Action.COPY,
                    store.reopen(TOPIC, PARTITION, Claims.replicated(offsets)).action());
            assertEquals(states.higherEntry(0L).getValue(), describe(log(store)));
        }
    }

    @Test
    void aCompactedLogStartsAtAnyEndOffset() throws IOException {
        // Given: many values of two keys, most of them compacted
        var compacted = TOPIC.withConfigs(new TreeMap<>(Map.of(
                "cleanup.policy", "compact",
                "min.cleanable.dirty.ratio", "0.01",
                "internal.segment.bytes", "900")));
        var live = killed.resolve("compacted");
        batches.clear();
        try (var store = open(live, Map.of())) {
            var _ = store.settle(compacted, PARTITION, Claims.replicated(OffsetRange.EMPTY));
            for (int n = 0; n < 40; n++) {
                append(store, 1, TestStore.keyed(TIME_MS + n, n < 20 || n >= 30 ? "key" : "other", "v" + n));
            }
            store.maintenance().compact();
            assertEquals(Map.of(), store.flush(List.of(PARTITION)));
            for (long end : List.of(0L, 1L, 20L, 37L, 39L, 40L)) {
                TestStore.copyDirectory(live, killed.resolve("compacted-" + end));
            }
        }
        for (long end : List.of(0L, 1L, 20L, 37L, 39L, 40L)) {

            // When
            try (var store = open(killed.resolve("compacted-" + end), Map.of(PARTITION, end))) {

                // Then
                var log = log(store);
                if (end == 39) {
                    assertEquals(end, log.endOffset(), "the last segment is not compacted");
                }
                log.skipTo(end);
                log.revertTo(end);
                assertEquals(end, log.endOffset());
                for (var batch : batches.subList((int) end, 40)) {
                    log.appendCommitted(batch.duplicate());
                }
                assertEquals(List.of("39=v39"), Records.valuesIn(Records.done(log.read(Records.readAt(39)))));
            }
            // The progress of compaction was lowered on the disk too.
            try (var store = open(killed.resolve("compacted-" + end), Map.of(PARTITION, 40L))) {
                var log = log(store);
                log.revertTo(40);
                store.configure(compacted);
                store.maintenance().inspectSome();
                store.maintenance().compact();
                var first = valuesFrom(log, 0);
                assertEquals("29=v29", first.getFirst(), "all values around " + end + " are compacted again");
            }
        }
    }

    /** Overwrites the last part of the log with zeros, beginning with the batch at an offset. */
    private void loseFrom(Path logs, long offset) throws IOException {
        var partition = logs.resolve(TOPIC.id().toString()).resolve("orders-0");
        for (var name : partition.toFile().list((_, file) -> file.endsWith(".log"))) {
            var segment = partition.resolve(name);
            long from = 0;
            for (var batch : batches) {
                if (batch.getLong(0) >= SegmentName.of(segment).orElseThrow().baseOffset()
                        && batch.getLong(0) < offset) {
                    from += batch.limit();
                }
            }
            long bytes = Files.size(segment);
            if (from < bytes) {
                Files.write(
                        segment,
                        zeroAfter(Files.readAllBytes(segment), (int) from),
                        StandardOpenOption.TRUNCATE_EXISTING);
            }
        }
    }

    private static byte[] zeroAfter(byte[] bytes, int kept) {
        return ByteBuffer.allocate(bytes.length).put(bytes, 0, kept).array();
    }

    private Path copy(String name) throws IOException {
        var copy = killed.resolve(name);
        TestStore.copyDirectory(killed.resolve("logs"), copy);
        return copy;
    }

    private static DiskLogStore open(Path directory, Map<PartitionId, Long> endOffsets) throws IOException {
        var store = store(directory);
        var offsets = new HashMap<PartitionId, LogClaims.Claim>();
        endOffsets.forEach((id, end) -> offsets.put(id, Claims.synced(new OffsetRange(0, end))));
        assertEquals(Map.of(), store.openAll(List.of(TOPIC), offsets, (_, _) -> {}));
        for (var claim : offsets.entrySet()) {
            var _ = store.settle(TOPIC, claim.getKey(), claim.getValue());
        }
        return store;
    }

    private static DiskLogStore store(Path directory) {
        return new DiskLogStore(
                StorageOptions.in(directory),
                new KafkaTopicConfigRules(Map.of()),
                new KeptTable(),
                _ -> 10_000,
                new ManualTime(),
                TestStore.withoutPeriodicTasks());
    }

    private static ReplicaLog log(DiskLogStore store) {
        return store.replica(PARTITION).orElseThrow();
    }

    private void append(DiskLogStore store, int leaderEpoch, ByteBuffer batch) throws IOException {
        var log = log(store);
        MemoryRecords.readableRecords(batch).batches().forEach(header -> {
            header.setLastOffset(log.endOffset() + header.lastOffset() - header.baseOffset());
            header.setPartitionLeaderEpoch(leaderEpoch);
        });
        batches.add(batch.duplicate());
        log.appendCommitted(batch);
        states.put(log.endOffset(), describe(log));
    }

    /** Everything that clients can see of a log. */
    private static List<String> describe(ReplicaLog log) throws IOException {
        var seen = new ArrayList<String>();
        seen.add("from " + log.startOffset() + " to " + log.endOffset() + ", stable to " + log.lastStableOffset() + ", "
                + log.sizeBytes() + " bytes");
        log.producers().stream()
                .filter(producer -> producer.txnStartOffset().isPresent())
                .forEach(producer -> seen.add(producer.producerId() + " in epoch " + producer.epoch() + " from "
                        + producer.txnStartOffset()));
        for (long next = log.startOffset(); next < log.highWatermark(); next++) {
            long offset = next;
            var read = Records.done(log.read(new ReadRequest(offset, 1, true, Isolation.READ_COMMITTED)));

            seen.add(offset + ": " + read.records().sizeBytes() + " " + read.aborted());
        }
        for (int round = -1; round <= ROUNDS; round++) {
            seen.add("time " + log.offsetAt(new OffsetQuery.AtTime(TIME_MS + 1000L * round + 4)));
            seen.add("epoch " + log.offsetAt(new OffsetQuery.EndOfEpoch(round)));
        }
        seen.add("latest " + log.offsetAt(new OffsetQuery.MaxTimestamp(Isolation.READ_UNCOMMITTED)));
        assertTrue(seen.size() > ROUNDS);
        return seen;
    }
}
