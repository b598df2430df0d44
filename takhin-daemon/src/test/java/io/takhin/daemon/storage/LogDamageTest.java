package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.batchAt;
import static io.takhin.daemon.storage.TestStore.flip;
import static io.takhin.daemon.storage.TestStore.rejection;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.storage.verify.BatchScannerTest;
import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage on disk must be detected, reported, and repaired or rejected. Damaged data must never be served. */
class LogDamageTest {

    private static final long T0 = 1_700_000_000_000L;

    /** About three batches in each segment, and an index entry for each except the first. */
    private static final Map<String, String> SMALL =
            Map.of("internal.segment.bytes", "300", "index.interval.bytes", "0");

    private static final int BATCHES = 9;

    /** Each change costs a restart; {@link BatchScannerTest} changes every byte. Coprime to the sizes of all fields. */
    private static final int STEP = 7;

    @TempDir
    Path temporary;

    private TestStore store;
    private TopicState topic;
    private final List<String> written = new ArrayList<>();

    @BeforeEach
    void write() throws Exception {
        store = new TestStore(temporary.resolve("logs"));
        topic = store.create("t", 1, SMALL);
        for (int n = 0; n < BATCHES; n++) {
            append(store.log(topic), batchAt(T0 + n * 10L, "value" + n));
            written.add(n + "=value" + n);
        }
    }

    @Test
    void truncatesGarbageAtTheEndAfterACrash() throws Exception {
        // Given
        store.crash();
        Files.write(lastSegment().log(), new byte[] {1, 2, 3, 4, 5, 6, 7}, StandardOpenOption.APPEND);

        // When
        store.reopen();

        // Then
        assertEquals(written, everything());
        assertEquals(BATCHES, append(store.log(topic), batch("new")).baseOffset());
        store.close();
    }

    @Test
    void truncatesAnIncompleteBatchAfterACrash() throws Exception {
        // Given
        store.crash();
        cutBytes(lastSegment().log(), 5);

        // When
        store.reopen();

        // Then
        assertEquals(written.subList(0, BATCHES - 1), everything());
        store.close();
    }

    @Test
    void keepsRecordsWhenTheirSegmentCannotBeRecovered() throws Exception {
        // Given
        store.crash();
        var obstacle = Files.createDirectory(store.segment(topic, BATCHES, ".snapshot"));

        // When
        var refused = assertThrows(IOException.class, store::reopen);

        // Then
        assertTrue(String.valueOf(refused.getMessage()).contains("can't recover"), refused.toString());
        Files.delete(obstacle);
        store.reopen();
        assertEquals(written, everything());
        store.close();
    }

    @Test
    void neverServesAnyChangedByteOfUnflushedRecords() throws Exception {
        store.crash();
        var crashed = temporary.resolve("crashed");
        TestStore.copyDirectory(store.directory, crashed);
        var segment = lastSegment();

        for (int at = 0; at < Files.size(segment.log()); at += STEP) {
            // Given
            flip(segment.log(), at);

            // When
            store.reopen();

            // Then
            var kept = everything();
            assertEquals(written.subList(0, kept.size()), kept, "byte " + at);
            assertTrue(
                    kept.size() >= segment.baseOffset() && kept.size() < BATCHES, "byte " + at + " was not detected");
            store.stop();
            DurableFiles.deleteTree(store.directory);
            TestStore.copyDirectory(crashed, store.directory);
        }
    }

    @Test
    void refusesToStartWithoutFlushedRecordsUntilTheLossIsAccepted() throws Exception {
        // Given
        store.log(topic).flush();
        store.store().maintenance().checkpoint();
        store.crash();
        var segment = lastSegment();
        flip(segment.log(), 70);

        // When
        var refusal = assertThrows(CorruptLogException.class, store::reopen);
        store.stop();
        Files.createFile(store.directory(topic).resolve("accept-loss"));
        store.reopen();

        // Then
        assertTrue(refusal.getMessage().contains(segment.log().toString()), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("from offset " + segment.baseOffset()), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("accept-loss"), refusal.getMessage());
        assertEquals(written.subList(0, (int) segment.baseOffset()), everything());
        assertFalse(Files.exists(store.directory(topic).resolve("accept-loss")));
        store.close();
    }

    @Test
    void refusesToStartWhenFlushedRecordsAreMissing() throws Exception {
        // Given
        store.log(topic).flush();
        store.store().maintenance().checkpoint();
        store.crash();
        cutBytes(lastSegment().log(), 5);

        // When
        var cut = assertThrows(CorruptLogException.class, store::reopen);
        store.stop();
        DurableFiles.deleteTree(store.directory(topic));
        var gone = assertThrows(CorruptLogException.class, store::reopen);

        // Then
        assertTrue(cut.getMessage().contains("from offset " + (BATCHES - 1)), cut.getMessage());
        assertTrue(gone.getMessage().contains("missing"), gone.getMessage());
        store.stop();
    }

    @Test
    void refusesToStartWhenAnInterruptedCompactionEndsBeforeTheFlushedRecords() throws Exception {
        // Given
        store.log(topic).flush();
        store.store().maintenance().checkpoint();
        store.crash();
        var segments = store.segments(topic);
        Files.move(segments.getFirst().log(), Path.of(segments.getFirst().log() + ".swap"));
        for (var later : segments.subList(1, segments.size())) {
            Files.delete(later.log());
        }

        // When
        var refusal = assertThrows(CorruptLogException.class, store::reopen);

        // Then
        assertTrue(refusal.getMessage().contains("the log ends there"), refusal.getMessage());
        store.stop();
    }

    @Test
    void refusesToStartWhenTheEndIsMissingAfterACleanShutdown() throws Exception {
        // Given
        store.stop();
        cutBytes(lastSegment().log(), 5);

        // When
        var refusal = assertThrows(CorruptLogException.class, store::reopen);

        // Then
        assertTrue(refusal.getMessage().contains(lastSegment().log().toString()), refusal.getMessage());
        store.stop();
    }

    @Test
    void neverServesAnyChangedByteOfAnOlderSegment() throws Exception {
        store.stop();
        var segment = store.segments(topic).get(1);
        long next = store.segments(topic).get(2).baseOffset();

        for (int at = 0; at < Files.size(segment.log()); at += STEP) {
            // Given
            byte was = flip(segment.log(), at);

            // When
            store.reopen();
            var log = opened();

            // Then
            assertEquals(Reason.STORAGE_FAILED, firstRefusal(log).reason(), "byte " + at);
            assertEquals(written.subList((int) next, BATCHES), valuesFrom(log, next));
            assertEquals(0, TestStore.records(TestStore.read(log, 0)).getFirst().offset());
            store.stop();
            try (var channel = Files.newByteChannel(segment.log(), StandardOpenOption.WRITE)) {
                channel.position(at).write(ByteBuffer.wrap(new byte[] {was}));
            }
        }
    }

    @Test
    void servesNoDamageThatAppearsWhileTheLogIsOpen() throws Exception {
        // Given a log that was written in this run and has been read
        assertEquals(written, everything());
        var log = opened();

        // When
        flip(store.segments(topic).get(1).log(), 70);
        // Then
        assertEquals(Reason.STORAGE_FAILED, firstRefusal(log).reason());

        // When
        long added = log.endOffset();
        append(log, batch("new"));
        store.store().maintenance().verifyNewRecords();
        flip(lastSegment().log(), Files.size(lastSegment().log()) - 5);
        // Then
        var last = new ReadRequest(added, 1, true, Isolation.READ_UNCOMMITTED);
        assertEquals(Reason.STORAGE_FAILED, rejection(log.read(last)).reason());
        store.close();
    }

    @Test
    void readsRelyOnNothingAboveTheHighWatermark() throws Exception {
        // Given an append that may still be undone
        var log = opened();
        long end = log.highWatermark();
        long position = Files.size(lastSegment().log());
        TestStore.done(TestStore.write(log, TestStore.batch("pending"), AppendOrigin.CLIENT, 0));
        store.store().maintenance().verifyNewRecords();
        flip(lastSegment().log(), position + 70);

        // When
        var records = TestStore.records(TestStore.read(log, end - 1));

        // Then
        assertEquals(end - 1, records.getLast().offset());
        store.close();
    }

    @Test
    void continuesAnInterruptedVerification() throws Exception {
        // Given: a segment of about 20 MB
        var large = store.create("large", 1, Map.of());
        for (int n = 0; n < 21; n++) {
            append(store.log(large), batch("x".repeat(1_000_000)));
        }
        store.restart();
        var verifier = OpenLog.of(store.log(large)).verifier();
        var chunks = new AtomicInteger();

        // When
        assertThrows(
                CancellationException.class,
                () -> verifier.checkAll(() -> {
                    if (chunks.incrementAndGet() == 3) {
                        throw new CancellationException();
                    }
                }));
        boolean complete = verifier.complete();
        verifier.checkAll(() -> {});

        // Then
        assertFalse(complete);
        assertTrue(verifier.complete());
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void detectsAnEmptiedSegment(int number) throws Exception {
        // Given
        store.stop();
        Files.write(store.segments(topic).get(number).log(), new byte[0]);

        // When
        store.reopen();

        // Then
        var refusal = firstRefusal(opened());
        assertEquals(Reason.STORAGE_FAILED, refusal.reason());
        assertTrue(refusal.message().contains("missing"), refusal.message());
        store.close();
    }

    @Test
    void detectsAMissingSegment() throws Exception {
        // Given
        store.stop();
        var segment = store.segments(topic).get(1);
        Files.delete(segment.log());

        // When
        store.reopen();

        // Then
        var refusal = firstRefusal(opened());
        assertEquals(Reason.STORAGE_FAILED, refusal.reason());
        assertTrue(refusal.message().contains("missing"), refusal.message());
        store.close();
    }

    @Test
    void findsAllRecordsWhicheverByteOfAnIndexChanged() throws Exception {
        store.stop();
        var stopped = temporary.resolve("stopped");
        TestStore.copyDirectory(store.directory, stopped);
        for (var segment : store.segments(topic)) {
            for (var index : List.of(segment.offsetIndex(), segment.timeIndex())) {
                for (int at = 0; at < Files.size(stopped.resolve(store.directory.relativize(index))); at += STEP) {
                    // Given
                    flip(index, at);

                    // When
                    store.reopen();

                    // Then
                    var log = opened();
                    for (int n = BATCHES - 1; n >= 0; n--) {
                        assertEquals(written.subList(n, BATCHES), valuesFrom(log, n), index + " byte " + at);
                        var found = log.offsetAt(new OffsetQuery.AtTime(T0 + n * 10L - 3));
                        assertEquals(n, found.offset(), index + " byte " + at);
                    }
                    assertEquals(
                            BATCHES - 1,
                            log.offsetAt(new OffsetQuery.MaxTimestamp(Isolation.READ_UNCOMMITTED))
                                    .offset());
                    assertEquals(BATCHES, append(log, batch("new")).baseOffset());
                    store.stop();
                    DurableFiles.deleteTree(store.directory);
                    TestStore.copyDirectory(stopped, store.directory);
                }
            }
        }
    }

    @Test
    void deletesNothingBecauseOfAWrongTimeIndex() throws Exception {
        // Given
        store.store().configure(topic.withConfigs(Map.of("retention.ms", "3600000")));
        store.stop();
        topic = store.replace(topic.withConfigs(Map.of("retention.ms", "3600000")));
        TestStore.writeLargestTimestamp(store.segments(topic).getFirst().timeIndex(), 1);

        // When
        store.reopen();
        opened();
        store.retain();

        // Then
        assertEquals(0, store.log(topic).startOffset());
        assertEquals(written, everything());
        store.close();
    }

    @Test
    void restoresProducersWhicheverByteOfASnapshotChanged() throws Exception {
        // Given
        append(store.log(topic), TestStore.transactional(7, 0, "a"));
        append(store.log(topic), TestStore.transactional(7, 1, "b"));
        store.stop();
        var snapshot = store.segment(topic, BATCHES + 2L, ".snapshot");
        long bytes = Files.size(snapshot);

        for (int at = 0; at < bytes; at += STEP) {
            flip(snapshot, at);

            // When
            store.reopen();

            // Then
            var log = opened();
            assertEquals(BATCHES, log.lastStableOffset(), "byte " + at);
            assertEquals(1, log.producers().getFirst().lastSequence(), "byte " + at);
            store.stop();
        }
    }

    @Test
    void keepsOnlyTransactionalProducersInMemoryAfterACrash() throws Exception {
        // Given
        append(store.log(topic), TestStore.idempotent(6, 0, 0, "a"));
        append(store.log(topic), TestStore.transactional(7, 0, "b"));
        store.crash();

        // When
        store.reopen();

        // Then
        var log = opened();
        assertEquals(
                List.of(7L),
                log.producers().stream().map(ActiveProducer::producerId).toList());
        assertEquals(BATCHES + 1, log.lastStableOffset());
        store.close();
    }

    @Test
    void rescansAllSegmentsWithoutRecoveryPoints() throws Exception {
        // Given
        store.log(topic).flush();
        store.store().maintenance().checkpoint();
        store.crash();
        flip(store.directory.resolve("recovery-points"), 30);

        // When
        store.reopen();

        // Then
        assertEquals(written, everything());
        store.close();
    }

    @Test
    void refusesToStartWithDamagedStartOffsets() throws Exception {
        // Given
        store.trim(topic, 1);
        store.stop();
        flip(store.directory.resolve("start-offsets"), 30);

        // When
        var refusal = assertThrows(CorruptLogException.class, store::reopen);

        // Then
        assertTrue(refusal.getMessage().contains("start-offsets"), refusal.getMessage());
        store.stop();
    }

    @Test
    void reportsAllDamagedLogsAtOnce() throws Exception {
        // Given
        var other = store.create("u", 1, SMALL);
        append(store.log(other), batch("a"));
        store.stop();
        cutBytes(lastSegment().log(), 5);
        cutBytes(store.segments(other).getLast().log(), 5);

        // When
        var refusal = assertThrows(IOException.class, store::reopen);

        // Then
        assertTrue(refusal.getMessage().contains(store.directory(topic).toString()), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(store.directory(other).toString()), refusal.getMessage());
        store.stop();
    }

    private SegmentFiles lastSegment() throws IOException {
        return store.segments(topic).getLast();
    }

    private static void cutBytes(Path file, int bytes) throws IOException {
        try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - bytes);
        }
    }

    private PartitionLog opened() throws IOException {
        var log = store.log(topic);
        log.advanceHighWatermark(log.endOffset());
        return log;
    }

    private List<String> everything() throws IOException {
        return valuesFrom(opened(), 0);
    }

    /** Reads batch by batch until a read is rejected. All records before must be unchanged. */
    private Rejection firstRefusal(PartitionLog log) throws IOException {
        for (int n = 0; n < BATCHES; n++) {
            var outcome = log.read(new ReadRequest(n, 1, true, Isolation.READ_UNCOMMITTED));
            if (outcome instanceof Outcome.Rejected<?>) {
                return rejection(outcome);
            }
            var read = TestStore.records(TestStore.done(outcome));
            assertEquals(n, read.getFirst().offset());
        }
        throw new AssertionError("no read was rejected");
    }
}
