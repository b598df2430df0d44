package io.takhin.daemon.storage.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.Compactions;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogHasherTest {

    /** Room for 16 keys, so that most logs take several passes. */
    private static final LogHasher SMALL = new LogHasher(1 << 20, 16 * 24);

    @TempDir
    private Path directory;

    private DiskLogStore store;

    @BeforeEach
    void open() throws IOException {
        store = new DiskLogStore(StorageOptions.in(directory), new KafkaTopicConfigRules(Map.of()));
        store.open("test", List.of(), (_, _) -> {});
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private ReplicaLog log(ByteBuffer... batches) throws IOException {
        var configs = Map.of(
                "cleanup.policy",
                "compact",
                "segment.bytes",
                "1048576",
                "delete.retention.ms",
                "0",
                "min.cleanable.dirty.ratio",
                "0");
        var topic = new TopicState(
                new TopicId(7, store.partitions().size() + 1L), "kv", List.of(0), 1, new TreeMap<>(configs), 0, null);
        store.create(topic);
        var log = store.replica(topic.partition(0)).orElseThrow();
        for (var batch : batches) {
            log.appendCommitted(batch.duplicate());
        }
        return log;
    }

    /** A batch of one record, in a transaction unless the producer is -1. */
    private static ByteBuffer batch(long offset, long producer, String key, @Nullable String value) {
        var record = new SimpleRecord(
                1000 + offset,
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
        return (producer < 0
                        ? MemoryRecords.withRecords(offset, Compression.NONE, 0, record)
                        : MemoryRecords.withTransactionalRecords(
                                offset, Compression.NONE, producer, (short) 0, 0, 0, record))
                .buffer();
    }

    private static ByteBuffer marker(long offset, long producer, boolean commit) {
        return MemoryRecords.withEndTransactionMarker(
                        offset,
                        1000 + offset,
                        0,
                        producer,
                        (short) 0,
                        new EndTransactionMarker(commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0))
                .buffer();
    }

    private static String byKey(LogHasher hasher, ReplicaLog log) throws IOException {
        var range =
                new LogDigest.Range(log.startOffset(), log.lastStableOffset(), log.lastStableOffset(), log.endOffset());
        return hasher.digest(log, true, range, () -> false).orElseThrow().hash();
    }

    private static String exact(ReplicaLog log, long start, long stable, long end) throws IOException {
        return log.digest(new LogDigest.Range(start, start, stable, end), () -> false)
                .orElseThrow()
                .hash();
    }

    @Test
    void countsTheBatchesThatAreTooLargeForThisNode() throws IOException {
        // Given
        var record = new SimpleRecord(1000, new byte[1], new byte[2 << 20]);
        var log = log(MemoryRecords.withRecords(0, Compression.gzip().build(), 0, record)
                .buffer());
        var range = new LogDigest.Range(0, 1, 1, 1);

        // When
        var small = SMALL.digest(log, true, range, () -> false).orElseThrow();
        var large = new LogHasher(4 << 20, 1 << 10)
                .digest(log, true, range, () -> false)
                .orElseThrow();

        // Then
        assertNotEquals(small.hash(), large.hash());
        assertEquals(List.of(1, 0), List.of(small.oversized(), large.oversized()));
    }

    @Test
    void neitherCompactionNorTheSizeOfTheTableChangesTheHashOfTheKeys() throws IOException {
        // Given
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var compacted = log();
        var paused = log();
        try (var _ = store.pauseCompaction(paused.id())) {
            for (int offset = 0; offset < 900; offset++) {
                // When
                var batch = random.nextInt(5) == 0
                        ? marker(offset, random.nextInt(2), random.nextBoolean())
                        : batch(
                                offset,
                                random.nextInt(-1, 2),
                                "k" + random.nextInt(60),
                                random.nextInt(3) == 0 ? null : "v".repeat(10_000));
                compacted.appendCommitted(batch.duplicate());
                paused.appendCommitted(batch);
                if (offset % 100 == 99) {
                    Compactions.run(store);

                    // Then
                    assertEquals(
                            byKey(new LogHasher(1 << 20, 1 << 20), paused), byKey(SMALL, compacted), "seed " + seed);
                }
            }
            assertTrue(compacted.sizeBytes() < paused.sizeBytes() / 2);
        }
        long before = paused.sizeBytes();
        Compactions.run(store);
        assertTrue(paused.sizeBytes() < before);
    }

    @Test
    void noticesEachLostKeyAmongMoreThanFitTheTable() throws IOException {
        // Given
        var hashes = new HashSet<String>();

        // When
        for (int lost = -1; lost < 39; lost++) {
            var log = log();
            for (int offset = 0; offset < 40; offset++) {
                if (offset != lost) {
                    log.appendCommitted(batch(offset, -1, "k" + offset, "v"));
                }
            }
            hashes.add(byKey(SMALL, log));
        }

        // Then
        assertEquals(40, hashes.size());
    }

    @Test
    void noticesAValueThatHasOutlivedItsTombstone() throws IOException {
        // Given
        var value = batch(0, -1, "a", "v");
        var last = batch(2, -1, "b", "v");

        // When
        var deleted = byKey(SMALL, log(value, batch(1, -1, "a", null), last));

        // Then
        assertEquals(deleted, byKey(SMALL, log(last)));
        assertNotEquals(deleted, byKey(SMALL, log(value, last)));
    }

    @Test
    void comparesWhetherTheSameBytesAreAbortedButNotWhereTheirTransactionBegan() throws IOException {
        // Given
        var record = batch(1, 5, "a", "v");

        // When
        var aborted = exact(log(batch(0, 5, "a", "v"), record, marker(2, 5, false)), 1, 2, 2);

        // Then
        assertEquals(aborted, exact(log(record, marker(2, 5, false)), 1, 2, 2));
        assertNotEquals(aborted, exact(log(record, marker(2, 5, true)), 1, 2, 2));
    }
}
