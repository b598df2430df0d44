package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.bytes;
import static io.takhin.daemon.storage.TestStore.commit;
import static io.takhin.daemon.storage.TestStore.done;
import static io.takhin.daemon.storage.TestStore.marker;
import static io.takhin.daemon.storage.TestStore.read;
import static io.takhin.daemon.storage.TestStore.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A log answers as Kafka's own does after the same appends, truncations, trims and compactions. */
class SameAsKafkaTest {

    private static final long T0 = 1_700_000_000_000L;
    private static final int STEPS = 300;
    private static final int PRODUCERS = 3;
    private static final Map<String, String> CONFIGS = Map.of(
            "internal.segment.bytes",
            "20000",
            "cleanup.policy",
            "compact,delete",
            "min.cleanable.dirty.ratio",
            "0",
            "delete.retention.ms",
            "1000");

    private TestStore store;
    private ReplicaLog log;
    private UnifiedLog kafka;
    private Random random;
    private int epoch = 1;

    static LongStream seeds() {
        long first = Long.getLong("takhin.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("takhin.seeds", 3));
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = new TestStore(directory.resolve("logs"));
        log = store.log(store.create("t", 1, CONFIGS));
        // A scheduler that is not started ignores its tasks.
        kafka = UnifiedLog.create(
                directory.resolve("t-0").toFile(),
                new LogConfig(CONFIGS),
                0,
                0,
                new KafkaScheduler(1),
                new BrokerTopicStats(),
                store.time,
                1000,
                new ProducerStateManagerConfig(Integer.MAX_VALUE, false),
                1000,
                new LogDirFailureChannel(1),
                true,
                Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        kafka.close();
        store.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void fetchesAndLooksUpTheSame(long seed) throws IOException {
        random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            // When
            long before = log.endOffset();
            appendToBoth();
            switch (random.nextInt(50)) {
                case 0 -> store.restAll();
                case 1 -> {
                    long start = random.nextLong(log.startOffset(), Math.min(before, log.lastStableOffset()) + 1);
                    log.trimTo(start);
                    kafka.maybeIncrementLogStartOffset(start, LogStartOffsetIncrementReason.ClientRecordDeletion);
                }
                case 2, 3 -> {
                    long end = log.endOffset();
                    var first = appendToBoth();
                    for (int n = random.nextInt(15); n >= 0; n--) {
                        appendToBoth();
                    }
                    log.revertTo(end);
                    kafka.truncateTo(end);
                    // Only Kafka keeps an emptied segment, so another batch could end up in different ones.
                    appendToBoth(first);
                }
                default -> {}
            }

            // Then
            var where = "seed " + seed + ", step " + step;
            assertEquals(kafka.lastStableOffset(), log.lastStableOffset(), where);
            compareLookups(where);
            for (var isolation : Isolation.values()) {
                compareFetch(
                        new ReadRequest(
                                random.nextLong(log.startOffset(), log.endOffset() + 1),
                                1 + random.nextInt(15_000),
                                random.nextBoolean(),
                                isolation),
                        where);
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void compactsToTheSameRecords(long seed) throws Exception {
        random = new Random(seed);
        var cleaner = new Cleaner(
                0,
                new SkimpyOffsetMap(1 << 16),
                1 << 16,
                1 << 20,
                0.9,
                new Throttler(Double.MAX_VALUE, Long.MAX_VALUE, "test", "bytes", store.time),
                store.time,
                _ -> {});
        long cleaned = 0;
        for (int round = 0; round < 8; round++) {
            // Given
            for (int n = 0; n < 50; n++) {
                appendToBoth();
            }
            store.time.advanceMs(600);

            // When
            store.store().maintenance().compact();
            long end = kafka.logSegments().stream()
                    .mapToLong(LogSegment::baseOffset)
                    .filter(base -> base <= kafka.lastStableOffset())
                    .max()
                    .orElseThrow();
            cleaned = end > cleaned
                    ? cleaner.clean(new LogToClean(kafka, cleaned, end, false)).getKey()
                    : cleaned;

            // Then
            var expected = new ArrayList<String>();
            var actual = new ArrayList<String>();
            kafka.logSegments().forEach(segment -> describe(segment.log().batches(), expected));
            for (long next = 0; next < log.endOffset(); ) {
                var read = MemoryRecords.readableRecords(bytes(read(log, next)));
                describe(read.batches(), actual);
                next = read.lastBatch().orElseThrow().nextOffset();
            }
            assertEquals(expected, actual, "seed " + seed + ", round " + round);
        }
        assertTrue(cleaned > 0);
    }

    /** Leaves out markers, which Kafka keeps for longer because it recovers its producers from the log. */
    private static void describe(Iterable<? extends RecordBatch> batches, List<String> records) {
        for (var batch : batches) {
            if (!batch.isControlBatch()) {
                batch.forEach(record -> records.add(record.offset() + " at " + record.timestamp() + " in "
                        + batch.partitionLeaderEpoch() + ": " + record.valueSize()));
            }
        }
    }

    private ByteBuffer appendToBoth() throws IOException {
        epoch += random.nextInt(30) == 0 ? 2 : 0;
        var records = Stream.generate(() -> new SimpleRecord(
                        T0 + log.endOffset() + random.nextInt(100),
                        utf8("key" + random.nextInt(100)),
                        random.nextInt(4) == 0 ? null : new byte[random.nextInt(2000)]))
                .limit(1 + random.nextInt(3))
                .toArray(SimpleRecord[]::new);
        var compression = random.nextInt(5) == 0 ? Compression.gzip().build() : Compression.NONE;
        var batch = switch (random.nextInt(3)) {
            case 0 ->
                MemoryRecords.withTransactionalRecords(compression, random.nextInt(PRODUCERS), (short) 0, 0, records)
                        .buffer();
            case 1 ->
                marker(
                        random.nextInt(PRODUCERS),
                        random.nextBoolean() ? ControlRecordType.ABORT : ControlRecordType.COMMIT);
            default -> MemoryRecords.withRecords(compression, records).buffer();
        };
        appendToBoth(batch);
        return batch;
    }

    private void appendToBoth(ByteBuffer batch) throws IOException {
        kafka.appendAsFollower(MemoryRecords.readableRecords(commit(log, epoch, batch)), epoch);
        kafka.maybeUpdateHighWatermark(kafka.logEndOffset());
    }

    private void compareLookups(String where) throws IOException {
        // Kafka finds nothing if the first segment with such a time has it only in trimmed records.
        long timeMs = T0 + random.nextLong(log.startOffset(), log.endOffset() + 10) + (log.startOffset() > 0 ? 100 : 0);
        assertEquals(kafkaAt(timeMs), log.offsetAt(new OffsetQuery.AtTime(timeMs)), where);
        int asked = random.nextInt(-1, epoch + 2);
        assertEquals(
                kafka.endOffsetForEpoch(asked)
                        .map(end -> new OffsetAt(end.offset(), -1, end.epoch()))
                        .orElse(OffsetAt.NONE),
                log.offsetAt(new OffsetQuery.EndOfEpoch(asked)),
                where);
        assertEquals(kafkaAt(ListOffsetsRequest.EARLIEST_TIMESTAMP), log.offsetAt(new OffsetQuery.Earliest()), where);
        assertEquals(
                kafkaAt(ListOffsetsRequest.LATEST_TIMESTAMP),
                log.offsetAt(new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED)),
                where);
        var largest = kafkaAt(ListOffsetsRequest.MAX_TIMESTAMP);
        if (largest.offset() >= log.startOffset()) {
            assertEquals(largest, log.offsetAt(new OffsetQuery.MaxTimestamp(Isolation.READ_UNCOMMITTED)), where);
        }
    }

    private OffsetAt kafkaAt(long timestampMs) {
        return kafka.fetchOffsetByTimestamp(timestampMs, Optional.empty())
                .timestampAndOffsetOpt()
                .map(found -> new OffsetAt(found.offset, found.timestamp, found.leaderEpoch.orElse(-1)))
                .orElse(OffsetAt.NONE);
    }

    private void compareFetch(ReadRequest request, String where) throws IOException {
        var expected = kafka.read(
                request.offset(),
                request.bytesMax(),
                request.isolation() == Isolation.READ_COMMITTED
                        ? FetchIsolation.TXN_COMMITTED
                        : FetchIsolation.HIGH_WATERMARK,
                request.atLeastOneBatch());
        var actual = done(log.read(request));
        var batches = ByteBuffer.allocate(expected.firstEntryIncomplete ? 0 : expected.records.sizeInBytes());
        if (expected.records instanceof FileRecords file) {
            file.readInto(batches, 0);
        }
        assertEquals(batches, bytes(actual), where);
        // Kafka also lists some transactions that begin after the last batch.
        long end = MemoryRecords.readableRecords(batches)
                .lastBatch()
                .map(RecordBatch::nextOffset)
                .orElse(0L);
        assertEquals(
                expected.abortedTransactions.orElse(List.of()).stream()
                        .filter(each -> each.firstOffset() < end)
                        .map(each -> new ReadResult.AbortedTxn(each.producerId(), each.firstOffset()))
                        .toList(),
                actual.aborted(),
                where);
    }
}
