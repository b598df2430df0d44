package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.done;
import static io.takhin.daemon.storage.TestStore.utf8;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestingLogsTest {

    private static final Map<String, String> SHORT_SEGMENTS =
            Map.of("internal.segment.bytes", "100", "retention.ms", "600000");

    @TempDir
    Path temporary;

    private TestStore store;

    @BeforeEach
    void open() throws IOException {
        store = new TestStore(temporary.resolve("logs"));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private ReplicaLog log(TopicState topic, int partition) {
        return store.store().replica(topic.partition(partition)).orElseThrow();
    }

    private SimpleRecord record(String value) {
        return new SimpleRecord(store.time.milliseconds(), utf8("key"), utf8(value));
    }

    private static void append(ReplicaLog log, ByteBuffer batch, int epoch) throws IOException {
        done(TestStore.write(log, batch, AppendOrigin.CLIENT, epoch));
        log.advanceHighWatermark(log.endOffset());
    }

    private void append(ReplicaLog log, String value) throws IOException {
        append(log, MemoryRecords.withRecords(Compression.NONE, record(value)).buffer(), 0);
    }

    private void idle() {
        store.time.advanceMs(OpenLogs.IDLE.toMillis());
        store.store().maintenance().restIdle();
    }

    @Test
    void createsNoDirectoryBeforeTheFirstRecord() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        // When
        var answers = answers(log(topic, 0));
        store.restart();
        // Then
        assertEquals(answers, answers(log(topic, 0)));
        assertFalse(Files.exists(store.directory(topic)));
        var _ = ((LazyLog) log(topic, 0)).slot().use(open -> open);
        assertEquals(answers, answers(log(topic, 0)));
    }

    @Test
    void answersTheUsualRequestsWithoutOpeningALog() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        append(log(topic, 0), "a");
        idle();
        assertEquals(0, store.store().openPartitions().size());
        store.restart();
        // When
        var log = log(topic, 0);
        assertEquals(
                1,
                log.offsetAt(new OffsetQuery.Latest(Isolation.READ_COMMITTED)).offset());
        assertEquals(0, log.offsetAt(new OffsetQuery.Earliest()).offset());
        assertEquals(1, log.offsetAt(new OffsetQuery.EndOfEpoch(0)).offset());
        assertEquals(0, TestStore.read(log, 1).records().sizeBytes());
        assertEquals(0, log.retentionPoint(store.time.milliseconds()));
        assertEquals(List.of(), log.producers());
        log.revertTo(1);
        log.trimTo(0);
        log.flush();
        store.store().maintenance().inspectSome();
        // Then
        assertEquals(0, store.store().openPartitions().size());
        assertEquals(List.of("0=a"), valuesFrom(log, 0));
        assertEquals(1, store.store().openPartitions().size());
    }

    @Test
    void continuesALogWhoseRecordsAreAllTrimmed() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        append(log(topic, 0), "a");
        store.trim(topic, 1);
        idle();
        assertEquals(0, store.store().openPartitions().size());

        // When
        append(log(topic, 0), "b");

        // Then
        assertEquals(List.of("1=b"), valuesFrom(log(topic, 0), 1));
        assertEquals(Map.of(), store.store().damages());
    }

    @Test
    void servesAllPartitionsOfATopicAfterOneCouldNotBeClosed() throws IOException {
        // Given
        var topic = store.create("orders", 2, Map.of());
        append(log(topic, 0), "a");
        append(log(topic, 1), "b");
        var obstacle = Files.createDirectory(store.directory(topic).resolve("manifest.tmp"));
        // When
        idle();
        Files.deleteIfExists(obstacle);
        // Then
        assertEquals(List.of("0=a"), valuesFrom(log(topic, 0), 0));
        assertEquals(List.of("0=b"), valuesFrom(log(topic, 1), 0));
        append(log(topic, 0), "c");
        assertEquals(List.of("0=a", "1=c"), valuesFrom(log(topic, 0), 0));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void rebuildsAnIndexOfAbortedTransactions(boolean deleted, boolean restarted) throws IOException {
        // Given: the transaction begins in one segment and ends in another
        var topic = store.create("orders", 1, SHORT_SEGMENTS);
        append(log(topic, 0), TestStore.transactional(7, 0, "aborted"), 0);
        var marker = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        var abort = MemoryRecords.withEndTransactionMarker(0, store.time.milliseconds(), 0, 7, (short) 0, marker);
        done(TestStore.write(log(topic, 0), abort.buffer(), AppendOrigin.COORDINATOR, 0));
        append(log(topic, 0), "a");
        store.restAll();
        var index = store.segment(topic, 1, ".txns");

        // When
        var entry = Files.readAllBytes(index);
        entry[9] ^= 1;
        Files.write(index, entry);
        if (deleted) {
            Files.delete(index);
        }
        if (restarted) {
            store.restart();
            log(topic, 0).advanceHighWatermark(3);
        }

        // Then
        var read = done(log(topic, 0).read(new ReadRequest(0, 1000, true, Isolation.READ_COMMITTED)));
        assertEquals(List.of(new ReadResult.AbortedTxn(7, 0)), read.aborted());
    }

    @Test
    void comparesManyLogsWithTheirFilesIfTheTableLostItsLastChanges() throws IOException {
        // Given
        var topic = store.create("orders", 6000, Map.of());
        append(log(topic, 0), "a");
        store.restart();
        var outdated = store.table.get(topic.partition(0)).orElseThrow();
        store.trim(topic, 1);
        store.stop();

        // When
        store.table.put(topic.partition(0), outdated);
        store.table.intact = false;
        store.reopen();

        // Then
        assertEquals(1, log(topic, 0).startOffset());
    }

    @Test
    void answersAsTheOpenLogWould() throws IOException {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var topic = store.create("orders", 3, SHORT_SEGMENTS);
        for (int step = 0; step < 40; step++) {
            // Given
            var log = log(topic, random.nextInt(3));
            store.time.advanceMs(random.nextInt(60_000));
            switch (random.nextInt(8)) {
                case 0 -> log.trimTo(random.nextLong(Math.max(1, log.endOffset())));
                case 1 ->
                    append(
                            log,
                            MemoryRecords.withTransactionalRecords(Compression.NONE, step, (short) 0, 0, record("open"))
                                    .buffer(),
                            step / 8);
                default ->
                    append(
                            log,
                            MemoryRecords.withRecords(Compression.NONE, record("v" + step))
                                    .buffer(),
                            step / 8);
            }
            var expected = answers(log);
            // When
            store.restAll();
            // Then
            assertEquals(0, store.store().openPartitions().size(), "seed " + seed);
            assertEquals(expected, answers(log), "seed " + seed + ", step " + step);
        }
    }

    /** Each answer is given by a resting log, if the log rests at the start. */
    private List<Object> answers(ReplicaLog log) throws IOException {
        boolean rests = ((LazyLog) log).slot().ifOpen().isEmpty();
        var answers = new ArrayList<Object>(List.of(
                log.startOffset(), log.endOffset(), log.highWatermark(), log.lastStableOffset(), log.sizeBytes()));
        var requests = new ArrayList<Callable<Object>>();
        for (var isolation : Isolation.values()) {
            requests.add(() -> log.offsetAt(new OffsetQuery.Latest(isolation)));
            requests.add(() -> log.offsetAt(new OffsetQuery.MaxTimestamp(isolation)));
            for (long offset : List.of(log.highWatermark(), log.highWatermark() + 1)) {
                requests.add(() -> log.read(new ReadRequest(offset, 1000, true, isolation))
                                instanceof Outcome.Done<ReadResult>(var read)
                        ? List.of(
                                read.records().sizeBytes(),
                                read.startOffset(),
                                read.highWatermark(),
                                read.lastStableOffset())
                        : "refused");
            }
        }
        IntStream.rangeClosed(-1, 5)
                .forEach(epoch -> requests.add(() -> log.offsetAt(new OffsetQuery.EndOfEpoch(epoch))));
        requests.add(() -> log.offsetAt(new OffsetQuery.Earliest()));
        requests.add(() -> log.retentionPoint(store.time.milliseconds()));
        requests.add(() -> log.producers().size());
        for (var request : requests) {
            if (rests) {
                store.restAll();
            }
            try {
                answers.add(request.call());
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
        return answers;
    }

    @Test
    void sendsWhatWasReadFromMoreLogsThanMayBeOpen() throws IOException {
        // Given
        store.openMax = 4;
        var topic = store.create("orders", 10, Map.of());
        for (int n = 0; n < 10; n++) {
            append(log(topic, n), "v" + n);
        }
        // When one response has all partitions
        var results = new ArrayList<ReadResult>();
        for (int n = 0; n < 10; n++) {
            results.add(TestStore.read(log(topic, n), 0));
        }
        // Then
        assertTrue(store.store().openPartitions().size() <= 4);
        for (int n = 0; n < 10; n++) {
            assertEquals(
                    ByteBuffer.wrap(utf8("v" + n)),
                    TestStore.records(results.get(n)).getFirst().value());
        }
    }

    @Test
    void sendsNothingFromAFileThatHasReplacedTheOneThatWasRead() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        append(log(topic, 0), "a");
        var read = TestStore.read(log(topic, 0), 0);
        idle();
        // When
        var segment = store.segment(topic, 0, ".log");
        Files.move(Files.copy(segment, temporary.resolve("other")), segment, StandardCopyOption.REPLACE_EXISTING);
        // Then
        assertThrows(IOException.class, () -> TestStore.records(read));
    }

    @Test
    void ignoresASummaryThatAPowerLossHasBroughtBack() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        append(log(topic, 0), "a");
        idle();
        var outdated = store.table.get(topic.partition(0)).orElseThrow();
        append(log(topic, 0), "b");
        store.crash();
        // When
        store.table.put(topic.partition(0), outdated);
        store.reopen();
        // Then
        log(topic, 0).advanceHighWatermark(2);
        assertEquals(List.of("0=a", "1=b"), valuesFrom(log(topic, 0), 0));
    }

    @Test
    void opensALogWhoseSummaryIsLost() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of());
        append(log(topic, 0), "a");
        idle();
        // When
        store.table.remove(topic.partition(0));
        // Then
        assertEquals(1, log(topic, 0).endOffset());
        assertEquals(List.of("0=a"), valuesFrom(log(topic, 0), 0));
    }

    @Test
    void reportsASegmentThatIsDeletedWhileItsLogRests() throws IOException {
        // Given
        var topic = store.create("orders", 1, SHORT_SEGMENTS);
        append(log(topic, 0), "a");
        append(log(topic, 0), "b");
        idle();
        // When
        Files.delete(store.segment(topic, 0, ".log"));

        store.store().maintenance().inspectSome();
        // Then
        var damage = store.store().damages().get(topic.partition(0));
        assertTrue(damage.contains(store.segment(topic, 0, ".log") + " is missing"), damage);
        store.store().delete(topic);
        assertEquals(Map.of(), store.store().damages());
    }

    @Test
    void findsAmongManyLogsASegmentThatWasDeletedAfterACleanShutdown() throws IOException {
        // Given
        var topic = store.create("orders", 6000, Map.of());
        append(log(topic, 0), "a");
        store.stop();
        Files.delete(store.segment(topic, 0, ".log"));

        // When
        store.reopen();
        assertEquals(0, store.store().openPartitions().size());
        for (int round = 0; round < 6; round++) {
            store.store().maintenance().inspectSome();
        }
        // Then
        assertEquals(Set.of(topic.partition(0)), store.store().damages().keySet());
    }

    @Test
    void salvagesOneAmongManyLogs() throws IOException {
        // Given
        var topic = store.create("orders", 6000, Map.of());
        append(log(topic, 0), "a");
        long firstBytes = log(topic, 0).sizeBytes();
        append(log(topic, 0), "b");
        store.stop();
        try (var segment = FileChannel.open(store.segment(topic, 0, ".log"), StandardOpenOption.WRITE)) {
            segment.truncate(firstBytes);
        }
        store.reopen();
        assertThrows(DamagedLogException.class, log(topic, 0)::inspect);

        // When
        var loss = store.store().salvage(topic, topic.partition(0), new OffsetRange(0, 2), List.of(), false);
        store.restart();

        // Then
        assertEquals(List.of(new OffsetRange(1, 2)), loss.lost());
        assertEquals(Map.of(), store.store().damages());
        append(log(topic, 0), "c");
        assertEquals(List.of("0=a", "2=c"), valuesFrom(log(topic, 0), 0));
    }

    @Test
    void compactsARestingLogWhoseTopicBecomesCompacted() throws IOException {
        // Given
        var topic = store.create("orders", 1, Map.of("internal.segment.bytes", "100"));
        for (var value : List.of("a", "b", "c")) {
            append(log(topic, 0), value);
        }
        idle();
        // When
        store.store()
                .configure(topic.withConfigs(Map.of("internal.segment.bytes", "100", "cleanup.policy", "compact")));
        store.store().maintenance().inspectSome();
        idle();
        store.store().maintenance().compact();
        // Then
        assertEquals(List.of("1=b", "2=c"), valuesFrom(log(topic, 0), 0));
        idle();
        store.store().maintenance().inspectSome();
        assertEquals(0, store.store().openPartitions().size());
    }

    @Test
    void keepsFewLogsOpenAndLosesNothingWhileThreadsUseMany() throws Exception {
        // Given
        int threads = 4;
        int rounds = 5;
        store.openMax = 16;
        store.restart();
        var topic = store.create("orders", 48, Map.of());
        // When
        try (var pool = Executors.newFixedThreadPool(threads)) {
            var tasks = IntStream.range(0, threads)
                    .mapToObj(thread -> pool.submit(() -> {
                        for (int n = thread; n < 48 * rounds; n += threads) {
                            append(log(topic, n % 48), "v");
                            assertTrue(log(topic, (n + 1) % 48).lastStableOffset() <= rounds);
                            assertTrue(store.store().openPartitions().size() <= 16 + threads);
                        }
                        return null;
                    }))
                    .toList();
            for (var task : tasks) {
                task.get();
            }
        }
        store.crash();
        store.reopen();
        // Then
        for (int n = 0; n < 48; n++) {
            log(topic, n).advanceHighWatermark(rounds);
            assertEquals(rounds, valuesFrom(log(topic, n), 0).size());
        }
    }
}
