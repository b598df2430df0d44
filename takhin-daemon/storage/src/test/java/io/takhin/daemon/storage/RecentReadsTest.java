package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.RecentReads;
import io.takhin.daemon.storage.segment.SegmentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentReadsTest {

    private static final int READ_BYTES = 100 << 10;

    @TempDir
    Path temporary;

    private final Queue<Runnable> background = new ArrayDeque<>();
    private TestStore store;
    private TopicState topic;
    private RecentReads reads;

    @BeforeEach
    void write() throws IOException {
        store = new TestStore(temporary.resolve("logs"));
        reads = new RecentReads(background::add, store.time::nanoseconds);
        topic = store.create("t", 1, Map.of());
        for (int n = 0; n < 60; n++) {
            TestStore.commit(store.log(topic), 0, TestStore.batch("v".repeat(10_000)));
        }
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private Log log() throws IOException {
        return store.store().find(topic.partition(0)).orElseThrow().use(log -> log);
    }

    private static ReadRequest at(long offset) {
        return new ReadRequest(offset, READ_BYTES, true, Isolation.READ_UNCOMMITTED);
    }

    private ReadResult read(long offset) throws IOException {
        return done(reads.read(log(), at(offset)));
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    private void damage(long position) throws IOException {
        var file = store.segment(topic, 0, ".log");
        TestStore.flip(file, position);
        // Some file systems have a coarse clock.
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }

    @Test
    void readersShareAVerificationForOneSecond() throws IOException {
        // Given
        var first = read(0);

        // When
        store.time.advanceMs(999);
        var shared = read(0);
        store.time.advanceMs(1);
        var later = read(0);

        // Then
        assertSame(first.records(), shared.records());
        assertNotSame(first.records(), later.records());
    }

    @Test
    void saysWhetherALaterSegmentFollows() throws IOException {
        // Given
        topic = store.create("rolled", 1, Map.of("internal.segment.bytes", "15000"));
        TestStore.commit(store.log(topic), 0, TestStore.batch("v".repeat(10_000)));
        var whileLast = read(0);

        // When
        TestStore.commit(store.log(topic), 0, TestStore.batch("v".repeat(10_000)));

        // Then
        assertEquals(
                List.of(false, true, false),
                Stream.of(whileLast, read(0), read(1))
                        .map(ReadResult::isOlderSegment)
                        .toList());
    }

    @Test
    void verifiesTheNextRangeOnlyForASequentialReader() throws IOException {
        // When
        var _ = read(0);
        runBackground();
        var afterOne = reads.readAtOnce(log(), at(10));
        var _ = read(10);
        runBackground();

        // Then
        assertTrue(afterOne.isEmpty());
        assertEquals(
                20,
                TestStore.bytes(done(reads.readAtOnce(log(), at(20)).orElseThrow()))
                        .getLong(0));
    }

    @Test
    void readsNothingAheadForASlowReader() throws IOException {
        // When
        var _ = read(0);
        store.time.advanceMs(1000);
        var _ = read(10);

        // Then
        assertEquals(0, background.size());
    }

    @Test
    void servesNoRangeWhoseFileWasOverwrittenAfterItsVerification() throws IOException {
        // Given
        var _ = read(0);

        // When
        damage(500);

        // Then
        assertTrue(reads.readAtOnce(log(), at(0)).isEmpty());
        assertThrows(SegmentException.class, () -> read(0));
    }

    @Test
    void anAppendDoesNotHideAnOverwrite() throws IOException {
        // Given
        var _ = read(0);

        // When
        damage(500);
        TestStore.commit(store.log(topic), 0, TestStore.batch("later"));

        // Then
        assertThrows(SegmentException.class, () -> read(0));
    }

    @Test
    void theReaderMeetsTheDamageThatWasFoundAhead() throws IOException {
        // Given
        damage(20L * TestStore.batch("v".repeat(10_000)).limit() + 500);

        // When
        var _ = read(0);
        var _ = read(10);
        runBackground();

        // Then
        assertTrue(reads.readAtOnce(log(), at(20)).isEmpty());
        assertThrows(SegmentException.class, () -> read(20));
        assertTrue(store.log(topic).damage().isPresent());
    }

    @Test
    void everyResultEqualsThatOfANewReadWhileTheLogChanges() throws IOException {
        long first = Long.getLong("takhin.seed", 1);
        int reused = 0;
        for (long seed = first; seed < first + Integer.getInteger("takhin.seeds", 10); seed++) {
            topic = store.create("s" + seed, 1, Map.of("internal.segment.bytes", "700000"));
            var random = new Random(seed);
            var positions = new long[3];
            for (int step = 0; step < 600; step++) {
                change(random);
                var log = log();
                int reader = random.nextInt(positions.length);
                var offsets = log.manifest().offsets();
                long offset = random.nextInt(20) == 0
                        ? positions[random.nextInt(positions.length)]
                        : positions[reader] > offsets.endOffset() ? offsets.startOffset() : positions[reader];
                var request = new ReadRequest(
                        Math.clamp(offset, offsets.startOffset(), offsets.endOffset()),
                        READ_BYTES,
                        random.nextBoolean(),
                        reader == 0 ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED);
                var expected = done(log.view().read(request));
                var atOnce = reads.readAtOnce(log, request);
                if (atOnce.isPresent()) {
                    assertEquals(content(expected), content(done(atOnce.get())), "seed " + seed);
                    reused += expected.records().sizeBytes() > 0 ? 1 : 0;
                }
                assertEquals(content(expected), content(done(reads.read(log, request))), "seed " + seed);
                positions[reader] = random.nextInt(3) == 0 ? request.offset() : end(TestStore.bytes(expected));
            }
        }
        assertTrue(reused > 100, "only " + reused + " reads needed no verification");
    }

    private void change(Random random) throws IOException {
        var log = store.log(topic);
        var value = String.valueOf((char) random.nextInt('a', 'z')).repeat(random.nextInt(20) == 0 ? 120_000 : 30_000);
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3 -> TestStore.commit(log, 0, TestStore.batch(value, "second"));
            case 4, 5 -> TestStore.commit(log, 0, TestStore.transactional(7, 0, value));
            case 6 -> TestStore.commit(log, 0, TestStore.marker(7, ControlRecordType.ABORT));
            case 7 -> TestStore.commit(log, 0, TestStore.marker(7, ControlRecordType.COMMIT));
            case 8 -> log.trimTo(Math.min(log.startOffset() + 1, log.endOffset()));
            case 9 -> {
                long end = log.endOffset();
                log.revertTo(Math.max(log.startOffset(), end - random.nextInt(8)));
                while (log.endOffset() < end) {
                    TestStore.commit(log, 0, TestStore.batch(value + value));
                }
            }
            case 10 -> store.time.advanceMs(300);
            case 11, 12, 13, 14, 15, 16 -> runBackground();
            default -> {}
        }
    }

    private static List<Object> content(ReadResult result) throws IOException {
        return List.of(
                TestStore.bytes(result),
                result.startOffset(),
                result.highWatermark(),
                result.lastStableOffset(),
                result.aborted());
    }

    /** The offset after the whole batches; beyond every log if there are none, so that the reader starts over. */
    private static long end(ByteBuffer batches) {
        var headers = BatchHeader.readAll(batches.limit(BatchHeader.endOfWhole(batches)));
        return headers.isEmpty()
                ? Long.MAX_VALUE
                : BatchFormat.endOffsetAt(batches, headers.getLast().position());
    }
}
