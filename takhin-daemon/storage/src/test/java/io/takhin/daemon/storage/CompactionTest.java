package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.flip;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.utf8;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompactionTest {

    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0.01",
            "internal.segment.bytes", "300");

    @TempDir
    Path temporary;

    private TestStore store;
    private TopicState topic;

    @BeforeEach
    void open() throws Exception {
        store = new TestStore(temporary.resolve("logs"));
        topic = store.create("t", 1, COMPACTED);
        for (int n = 0; n < 40; n++) {
            append(store.log(topic), keyed(store.time.milliseconds(), "key" + n % 2, "value" + n));
        }
    }

    @AfterEach
    void close() throws Exception {
        store.close();
    }

    @Test
    void keepsTheLastValueOfEachKey() throws Exception {
        // Given
        long before = store.log(topic).sizeBytes();

        // When
        store.store().maintenance().compact();

        // Then
        var log = store.log(topic);
        var kept = valuesFrom(log, 0);
        assertTrue(log.sizeBytes() < before / 2);
        assertTrue(kept.containsAll(List.of("38=value38", "39=value39")), kept.toString());
        assertFalse(kept.contains("0=value0"), kept.toString());
        assertEquals(40, log.endOffset());
        assertEquals(0, log.startOffset());
    }

    @Test
    void forgetsOldLeaderEpochsWithoutRecords() throws Exception {
        // Given: one record in each epoch, of which that of epoch 500 stays, and offsets that are 2^32 apart
        var old = store.create("old", 1, Map.of("cleanup.policy", "compact", "internal.segment.bytes", "100000"));
        var log = store.store().replica(old.partition(0)).orElseThrow();
        for (int epoch = 0; epoch < 2000; epoch++) {
            log.appendCommitted(keyed(store.time.milliseconds(), epoch == 500 ? "once" : "again", "value")
                    .putLong(0, (long) epoch << 32)
                    .putInt(BatchFormat.LEADER_EPOCH, epoch));
        }

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(new OffsetAt(500L << 32, -1, 0), log.offsetAt(new OffsetQuery.EndOfEpoch(499)));
        assertEquals(500, log.offsetAt(new OffsetQuery.EndOfEpoch(1000)).leaderEpoch());
        assertEquals(new OffsetAt(1901L << 32, -1, 1900), log.offsetAt(new OffsetQuery.EndOfEpoch(1900)));
        assertEquals((500L << 32) + "=value", valuesFrom(log, 0).getFirst());
    }

    @Test
    void servesACompactedLogAfterARestartAndContinuesCompaction() throws Exception {
        // Given
        store.store().maintenance().compact();
        var kept = valuesFrom(store.log(topic), 0);

        // When
        store.restart();
        var log = store.log(topic);
        var read = valuesFrom(log, 0);
        for (int n = 0; n < 20; n++) {
            append(log, keyed(store.time.milliseconds(), "key" + n % 2, "later" + n));
        }
        store.store().maintenance().compact();

        // Then
        assertEquals(kept, read);
        assertEquals("59=later19", valuesFrom(log, 0).getLast());
        assertFalse(valuesFrom(log, 0).contains("38=value38"));
    }

    @Test
    void noMarkerExpiresWhileTheLogIsCopied() throws Exception {
        // Given
        var log = store.store().replica(topic.partition(0)).orElseThrow();
        log.appendCommitted(TestStore.marker(7, ControlRecordType.ABORT).putLong(0, 40));
        appendAndCompact();
        store.time.advanceMs(Duration.ofDays(2).toMillis());

        // When
        var _ = log.holdExpirations();
        appendAndCompact();

        // Then
        assertEquals(Expirations.NONE, log.holdExpirations());

        // When
        store.time.advanceMs(Duration.ofMinutes(1).toMillis());
        appendAndCompact();

        // Then
        assertEquals(Expirations.at(40), log.holdExpirations());
    }

    @Test
    void aCopiedTombstoneStaysAfterThisReplicaHasRemovedItsValue() throws Exception {
        // Given: a replica with the value copies the tombstone, whose retention has ended on the source
        var source = store.log(topic);
        var copy = store.create("copy", 1, COMPACTED);
        var log = store.store().replica(copy.partition(0)).orElseThrow();
        append(store.log(copy), keyed(store.time.milliseconds(), "key1", "old"));
        append(
                source,
                MemoryRecords.withRecords(
                                Compression.NONE,
                                new SimpleRecord(
                                        store.time.milliseconds(), "key1".getBytes(StandardCharsets.UTF_8), null))
                        .buffer());
        appendAndCompact();
        var tombstone = TestStore.done(source.read(new ReadRequest(40, 1, true, Isolation.READ_UNCOMMITTED)))
                .records();
        var bytes = ByteBuffer.allocate(tombstone.sizeBytes());
        tombstone.read(bytes, 0);
        log.appendCommitted(bytes.flip());
        topic = copy;
        store.time.advanceMs(Duration.ofDays(2).toMillis());

        // When
        appendAndCompact();
        store.time.advanceMs(Duration.ofHours(23).toMillis());
        appendAndCompact();

        // Then
        assertEquals(Expirations.NONE, readExpirations(false));

        // When: its retention ends during a backup
        store.time.advanceMs(Duration.ofHours(1).toMillis());
        readExpirations(true);
        appendAndCompact();

        // Then
        assertEquals(Expirations.NONE, readExpirations(false));

        // When
        store.time.advanceMs(Duration.ofMinutes(1).toMillis());
        appendAndCompact();

        // Then
        assertEquals(Expirations.at(40), readExpirations(false));
    }

    private Expirations readExpirations(boolean holds) throws Exception {
        return TestStore.done(store.log(topic).read(new ReadRequest(0, 1, true, Isolation.READ_UNCOMMITTED, holds)))
                .expirations();
    }

    private void appendAndCompact() throws Exception {
        for (int n = 0; n < 10; n++) {
            append(store.log(topic), keyed(store.time.milliseconds(), "key0", "later" + n));
        }
        store.store().maintenance().compact();
    }

    @Test
    void compactsLargeBatches() throws Exception {
        // Given
        var log = store.log(store.create(
                "large",
                1,
                Map.of("cleanup.policy", "compact", "max.message.bytes", "10000000", "segment.bytes", "10000000")));
        var value = "x".repeat(BatchFormat.LARGE_BYTES);
        for (var key : List.of("a", "a", "b", "c")) {
            append(log, keyed(store.time.milliseconds(), key, value));
        }

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(3, log.sizeBytes() / BatchFormat.LARGE_BYTES);
        assertEquals(
                List.of("1=", "2=", "3="),
                valuesFrom(log, 0).stream().map(each -> each.replace(value, "")).toList());
    }

    @Test
    void servesACompactedLogAfterACrash() throws Exception {
        // Given
        store.store().maintenance().compact();
        var kept = valuesFrom(store.log(topic), 0);

        // When
        store.crash();
        store.reopen();

        // Then
        assertEquals(kept, valuesFrom(store.log(topic), 0));
    }

    @Test
    void doesNotCompactADamagedLog() throws Exception {
        // Given
        store.stop();
        var segment = store.segments(topic).getFirst();
        flip(segment, 70);
        store.reopen();
        var log = store.log(topic);
        long size = log.sizeBytes();

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(size, log.sizeBytes());
        var read = log.read(new ReadRequest(0, 1000, true, Isolation.READ_UNCOMMITTED));
        assertTrue(read instanceof Outcome.Rejected<?>);
    }

    @Test
    void keepsTheActiveSegmentOfALogThatWasTruncatedAfterACompaction() throws Exception {
        // Given
        var log = store.log(topic);
        store.store().maintenance().compact();
        log.revertTo(9);
        append(log, keyed(1, "key0", "new0"));
        append(log, keyed(1, "key0", "new1"));

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(List.of("9=new0", "10=new1"), valuesFrom(log, 9));
    }

    @Test
    @Timeout(20)
    void givesWayToATruncation() throws Exception {
        // Given
        var log = store.log(topic);
        var lock = store.store()
                .find(log.id())
                .flatMap(LogSlot::ifOpen)
                .orElseThrow()
                .rewriting();
        log.flush();
        var truncation = new FutureTask<>(() -> {
            log.revertTo(39);
            return log.endOffset();
        });
        lock.lock();
        try {
            var thread = Thread.ofPlatform().start(truncation);
            while (thread.isAlive() && !lock.hasQueuedThread(thread)) {
                Thread.onSpinWait();
            }

            // When
            store.store().maintenance().compact();
        } finally {
            lock.unlock();
        }

        // Then
        assertEquals(39, truncation.get());
        assertEquals(39, valuesFrom(log, 0).size());
        assertEquals(Map.of(), store.store().compactionProblems());
    }

    @Test
    void continuesWithinABatchThatHasMoreKeysThanItsTable() throws Exception {
        // Given
        store.cleanerBufferBytes = 4 * 24;
        store.restart();
        var log = store.log(store.create("keys", 1, COMPACTED));
        for (int n = 0; n < 3; n++) {
            var records = IntStream.range(0, 10)
                    .mapToObj(key -> new SimpleRecord(1, utf8("key" + key), utf8("v")))
                    .toArray(SimpleRecord[]::new);
            append(log, MemoryRecords.withRecords(Compression.NONE, records).buffer());
        }

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(IntStream.range(10, 30).mapToObj(n -> n + "=v").toList(), valuesFrom(log, 0));
    }

    @ParameterizedTest
    @CsvSource({"min.compaction.lag.ms, 0.01", "max.compaction.lag.ms, 1"})
    void beginsWhenTheLagHasPassed(String lag, String ratio) throws Exception {
        // Given
        store.store()
                .configure(topic.withConfigs(
                        Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", ratio, lag, "1000")));
        store.store().maintenance().compact();
        var early = valuesFrom(store.log(topic), 0);

        // When
        store.time.advanceMs(1001);
        store.store().maintenance().compact();

        // Then
        assertEquals(40, early.size());
        assertEquals(3, valuesFrom(store.log(topic), 0).size());
    }
}
