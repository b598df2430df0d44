package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.done;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.records;
import static io.takhin.daemon.storage.TestStore.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compaction of a log that was written before the limit for decompressed batches existed: the cleaner would load such a
 * batch into memory.
 */
class OversizedBatchesTest {

    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0.01",
            "delete.retention.ms", "1000",
            "internal.segment.bytes", "600");

    private static final long PRODUCER = 7;

    @TempDir
    Path temporary;

    private TestStore store;
    private TopicState topic;

    @BeforeEach
    void open() throws Exception {
        store = new TestStore(temporary.resolve("logs"));
        topic = store.create("t", 1, COMPACTED);
    }

    @AfterEach
    void close() throws Exception {
        store.close();
    }

    @Test
    void compactsTheSegmentsBeforeAndAfterOneThatHasAnOversizedBatch() throws Exception {
        // Given
        fill(40);
        appendOversized("key0");
        fill(40);
        restartWithLimit(1 << 20);

        // When
        store.store().maintenance().compact();

        // Then
        var problem = store.store().compactionProblems().get(topic.partition(0));
        assertTrue(problem.startsWith("t-0 is not compacted completely: the batch at offset 40 "), problem);
        var kept = offsets();
        assertTrue(kept.containsAll(List.of(40L, 79L, 80L)), kept.toString());
        assertTrue(kept.size() < 25, kept.toString());
        assertEquals(81, log().endOffset());
        var newest = log().offsetAt(new OffsetQuery.AtTime(store.time.milliseconds() + 1));
        assertEquals(40, newest.offset());
    }

    @Test
    void retainsTombstonesUntilTheValuesThatTheyDeletedAreCompacted() throws Exception {
        // Given
        appendOversized("deleted");
        fill(10);
        append(log(), keyed(store.time.milliseconds(), "deleted", null));
        fill(10);
        restartWithLimit(1 << 20);

        // When
        compactTwice();

        // Then
        assertEquals(List.of("large", "null"), valuesOf("deleted"));

        // When
        restartWithLimit(8 << 20);
        store.store().maintenance().compact();
        var first = valuesOf("deleted");
        compactTwice();

        // Then
        assertEquals(List.of("null"), first);
        assertEquals(List.of(), valuesOf("deleted"));
        assertEquals(Map.of(), store.store().compactionProblems());
    }

    @Test
    void removesAnOversizedBatchOfAnAbortedTransactionWithItsMarker() throws Exception {
        // Given
        var inTransaction = new SimpleRecord(store.time.milliseconds(), utf8("key"), new byte[4 << 20]);
        append(
                log(),
                MemoryRecords.withTransactionalRecords(
                                Compression.zstd().build(), PRODUCER, (short) 0, 0, inTransaction)
                        .buffer());
        fill(10);
        var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        var marker =
                MemoryRecords.withEndTransactionMarker(0, store.time.milliseconds(), 0, PRODUCER, (short) 0, abort);
        done(TestStore.write(log(), marker.buffer(), AppendOrigin.COORDINATOR, 0));
        fill(10);
        restartWithLimit(1 << 20);

        // When
        compactTwice();

        // Then
        var read = done(log().read(new ReadRequest(0, 1 << 20, true, Isolation.READ_COMMITTED)));
        assertTrue(offsets().getFirst() > 11, offsets().toString());
        assertEquals(List.of(), read.aborted());
    }

    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void endsIfTheLogStartsWithinAnOversizedBatch() throws Exception {
        // Given
        var half = new SimpleRecord(store.time.milliseconds(), utf8("large"), new byte[1 << 20]);
        append(
                log(),
                MemoryRecords.withRecords(Compression.zstd().build(), half, half)
                        .buffer());
        fill(20);
        store.trim(topic, 1);
        restartWithLimit(1 << 20);

        // When
        store.store().maintenance().compact();

        // Then
        assertEquals(
                Set.of(topic.partition(0)), store.store().compactionProblems().keySet());
    }

    /** Compacts when tombstones get a deletion time, and again when that has passed. */
    private void compactTwice() throws IOException {
        for (int round = 0; round < 2; round++) {
            store.time.advanceMs(5000);
            fill(10);
            store.store().maintenance().compact();
        }
    }

    private void fill(int records) throws IOException {
        for (int n = 0; n < records; n++) {
            append(log(), keyed(store.time.milliseconds(), "key" + n % 2, "value" + n));
        }
    }

    private void appendOversized(String key) throws IOException {
        var oversized = new SimpleRecord(store.time.milliseconds() + 1, utf8(key), new byte[4 << 20]);
        append(
                log(),
                MemoryRecords.withRecords(Compression.zstd().build(), oversized).buffer());
    }

    private void restartWithLimit(long decompressedBytesMax) throws IOException {
        store.decompressedBytesMax = decompressedBytesMax;
        store.restart();
        log().advanceHighWatermark(log().endOffset());
    }

    private PartitionLog log() {
        return store.log(topic);
    }

    private List<Long> offsets() throws IOException {
        return List.copyOf(read().keySet());
    }

    private List<String> valuesOf(String key) throws IOException {
        return read().values().stream()
                .filter(read -> read.startsWith(key + "="))
                .map(read -> read.substring(key.length() + 1))
                .toList();
    }

    /** What the log has, as {@code key=value} by offset. */
    private Map<Long, String> read() throws IOException {
        var all = new TreeMap<Long, String>();
        for (long next = 0; next < log().endOffset(); next++) {
            for (var each : records(TestStore.read(log(), next))) {
                if (each.offset() >= next) {
                    var value = each.hasValue() && each.valueSize() < 100
                            ? StandardCharsets.UTF_8.decode(each.value()).toString()
                            : each.hasValue() ? "large" : "null";
                    all.put(each.offset(), StandardCharsets.UTF_8.decode(each.key()) + "=" + value);
                    next = each.offset();
                }
            }
        }
        return all;
    }
}
