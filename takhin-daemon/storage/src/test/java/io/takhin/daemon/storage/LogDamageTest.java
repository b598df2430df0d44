package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.batchAt;
import static io.takhin.daemon.storage.TestStore.flip;
import static io.takhin.daemon.storage.TestStore.rejection;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage on disk must be detected, reported, and repaired or rejected. Damaged data must never be served. */
class LogDamageTest {

    private static final long T0 = 1_700_000_000_000L;

    /** About three batches in each segment. */
    private static final Map<String, String> SMALL = Map.of("internal.segment.bytes", "300");

    private static final int BATCHES = 9;

    /** Each change costs a restart. Coprime to the sizes of all fields. */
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
        Files.write(lastSegment(), new byte[] {1, 2, 3, 4, 5, 6, 7}, StandardOpenOption.APPEND);

        // When
        store.reopen();

        // Then
        assertEquals(written, everything());
        assertEquals(BATCHES, append(store.log(topic), batch("new")).baseOffset());
        store.close();
    }

    @Test
    void rebuildsAnIndexThatBeginsWithABlockOfAnotherPartition() throws Exception {
        // Given one partition with aborted and one with committed transactions
        var pay = store.create("pay", 2, Map.of());
        for (int n = 0; n < 180; n++) {
            for (int partition = 0; partition < 2; partition++) {
                var outcome = partition == 0 ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
                TestStore.commit(store.log(pay, partition), 0, TestStore.transactional(7, n, "value"));
                TestStore.commit(store.log(pay, partition), 0, TestStore.marker(7, outcome));
            }
        }
        store.stop();
        var index = store.segment(pay, 0, ".txns");
        var intact = Files.readAllBytes(index);
        var foreign =
                Files.readAllBytes(store.directory(pay).resolveSibling("pay-1").resolve(index.getFileName()));

        // When
        Files.write(index, Arrays.copyOf(foreign, 4096), StandardOpenOption.WRITE);
        store.reopen();
        var first = TestStore.done(store.log(pay).read(new ReadRequest(0, 1, true, Isolation.READ_COMMITTED)));

        // Then
        assertEquals(1, first.aborted().size());
        assertArrayEquals(intact, Arrays.copyOf(Files.readAllBytes(index), intact.length));
        store.close();
    }

    @Test
    void truncatesAnIncompleteBatchAfterACrash() throws Exception {
        // Given
        store.crash();
        cutBytes(lastSegment(), 5);

        // When
        store.reopen();

        // Then
        assertEquals(written.subList(0, BATCHES - 1), everything());
        store.close();
    }

    @Test
    void neverServesAnyChangedByteOfUnflushedRecords() throws Exception {
        store.crash();
        var crashed = temporary.resolve("crashed");
        TestStore.copyDirectory(store.directory, crashed);
        var segment = lastSegment();

        for (int at = 0; at < Files.size(segment); at += STEP) {
            // Given
            flip(segment, at);

            // When
            store.reopen();

            // Then
            var kept = everything();
            assertEquals(written.subList(0, kept.size()), kept, "byte " + at);
            assertTrue(
                    kept.size() >= SegmentName.of(segment).orElseThrow().baseOffset() && kept.size() < BATCHES,
                    "byte " + at + " was not detected");
            store.stop();
            Files.delete(store.offsetsFile());
            DurableFiles.deleteTree(store.directory);
            TestStore.copyDirectory(crashed, store.directory);
        }
    }

    @Test
    void servesNoDamageThatAppearsWhileTheLogIsOpen() throws Exception {
        // Given a log that was written in this run and has been read
        assertEquals(written, everything());
        var log = store.log(topic);

        // When
        flip(store.segments(topic).get(1), 70);
        // Then
        assertEquals(Reason.STORAGE_FAILED, firstRefusal(log).reason());

        // When
        long added = log.endOffset();
        append(log, batch("new"));

        flip(lastSegment(), Files.size(lastSegment()) - 5);
        // Then
        var last = new ReadRequest(added, 1, true, Isolation.READ_UNCOMMITTED);
        assertEquals(Reason.STORAGE_FAILED, rejection(log.read(last)).reason());
        store.close();
    }

    @Test
    void detectsAMissingSegment() throws Exception {
        // Given
        store.stop();
        var segment = store.segments(topic).get(1);
        Files.delete(segment);

        // When
        store.reopen();

        // Then
        var refusal = firstRefusal(store.log(topic));
        assertEquals(Reason.STORAGE_FAILED, refusal.reason());
        assertTrue(refusal.message().contains("missing"), refusal.message());
        store.close();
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
        var log = store.log(topic);
        assertEquals(
                List.of(7L),
                log.producers().stream().map(ActiveProducer::producerId).toList());
        assertEquals(BATCHES + 1, log.lastStableOffset());
        store.close();
    }

    @Test
    void reportsAllDamagedLogsAtOnce() throws Exception {
        // Given
        var other = store.create("u", 1, SMALL);
        append(store.log(other), batch("a"));
        store.stop();
        cutBytes(lastSegment(), 5);
        cutBytes(store.segments(other).getLast(), 5);

        // When
        store.reopen();

        // Then
        for (var each : List.of(topic, other)) {
            var text = store.store().damages().get(each.partition(0));
            assertTrue(text.contains(store.directory(each).toString()), text);
            assertTrue(text.contains("takhin init --convert"), text);
            assertTrue(text.contains("takhin recover " + each.name() + " 0"), text);
        }
        store.stop();
    }

    @Test
    void neverServesAnyChangedByteOfAnOlderSegment() throws Exception {
        var segment = store.segments(topic).get(1);
        int next =
                (int) SegmentName.of(store.segments(topic).get(2)).orElseThrow().baseOffset();
        var log = store.log(topic);
        for (int at = 0; at < Files.size(segment); at++) {
            // When
            flip(segment, at);

            // Then
            assertEquals(Reason.STORAGE_FAILED, firstRefusal(log).reason(), "byte " + at);
            assertEquals(written.subList(next, BATCHES), valuesFrom(log, next));
            flip(segment, at);
        }
        store.close();
    }

    @Test
    void aSalvageWithoutAManifestServesTheValidPrefixAndKeepsTheOtherFiles() throws Exception {
        // Given: the second batch is damaged, and the later files are intact
        store.stop();
        var segments = store.segments(topic);
        flip(segments.getFirst(), batch("value0").limit() + BatchFormat.RECORDS + 5);
        var last = Files.readAllBytes(segments.getLast());
        flip(store.directory(topic).resolve("manifest"), 0);
        store.reopen();

        // When
        var loss = salvage(topic, BATCHES);

        // Then
        assertEquals(new LogLoss(BATCHES - 1, List.of(new OffsetRange(1, BATCHES)), 1, 0, 0), loss);
        assertEquals(written.subList(0, 1), everything());
        try (var trash = Files.list(store.directory.resolve(".trash"))) {
            var kept = trash.filter(file -> file.toString()
                            .contains("stray-" + segments.getLast().getParent().getFileName() + "_"
                                    + segments.getLast().getFileName()))
                    .findFirst()
                    .orElseThrow();
            assertArrayEquals(last, Files.readAllBytes(kept));
        }
        store.close();
    }

    @Test
    void aSalvageWithoutAManifestTakesNoRaisedOffsetForAGap() throws Exception {
        // Given: the last batch of the first file has the highest offset of the log
        store.stop();
        var segments = store.segments(topic);
        int last = (int) SegmentName.of(segments.get(1)).orElseThrow().baseOffset() - 1;
        var bytes = ByteBuffer.wrap(Files.readAllBytes(segments.getFirst()));
        Files.write(
                segments.getFirst(),
                bytes.putLong(last * batch("value0").limit(), BATCHES - 1).array());
        flip(store.directory(topic).resolve("manifest"), 0);
        store.reopen();

        // When
        var loss = salvage(topic, BATCHES);

        // Then
        assertEquals(List.of(new OffsetRange(last, BATCHES)), loss.lost());
        assertEquals(written.subList(0, last), everything());
        store.close();
    }

    @Test
    void aSalvageWithoutAManifestKeepsAnIntactCompactedLog() throws Exception {
        // Given
        var compacted = compactedLog();
        var values = valuesFrom(store.log(compacted), 0);
        store.stop();
        Files.delete(store.directory(compacted).resolve("manifest"));
        store.reopen();

        // When
        var loss = salvage(compacted, 30);

        // Then
        assertEquals(new LogLoss(0, List.of(), 30, 0, 0), loss);
        assertEquals(values, valuesFrom(store.log(compacted), 0));
        store.close();
    }

    @Test
    void aSalvageKeepsNoBatchWhoseOffsetWasZeroedAfterAGap() throws Exception {
        // Given
        var compacted = compactedLog();
        var values = valuesFrom(store.log(compacted), 0);
        store.stop();
        var first = store.segments(compacted).getFirst();
        Files.write(first, new byte[Long.BYTES], StandardOpenOption.WRITE);
        store.reopen();

        // When
        var loss = salvage(compacted, 30);

        // Then
        assertEquals(0, loss.lost().getFirst().startOffset());
        assertTrue(values.containsAll(valuesFrom(store.log(compacted), 0)));
        store.close();
    }

    /** A log with the offsets 0 to 29, from which a compaction has removed most of the even ones. */
    private TopicState compactedLog() throws IOException {
        var compacted = store.create(
                "c",
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "internal.segment.bytes",
                        "400"));
        for (int n = 0; n < 30; n++) {
            append(store.log(compacted), TestStore.keyed(1, n % 2 == 0 ? "same" : "key" + n, "value"));
        }
        store.store().maintenance().compact();
        return compacted;
    }

    private LogLoss salvage(TopicState damaged, long endOffset) throws IOException {
        return store.store().salvage(damaged, damaged.partition(0), new OffsetRange(0, endOffset), List.of(), false);
    }

    @Test
    void aRepeatedSalvageCopiesAndReportsWhatAnInterruptedOneWouldHave() throws Exception {
        // Given: only another replica has offsets 1 and 2, and the first salvage fails at its last step
        store.stop();
        Files.delete(store.segments(topic).getFirst());
        store.reopen();
        var offsets = new OffsetRange(0, BATCHES);
        List<ReplicaStore.Batches> others = List.of(offset -> new CopiedBatches(
                batch("value" + Math.max(1, offset)).putLong(0, Math.max(1, offset)), Expirations.NONE));
        var obstacle = Files.createDirectory(store.directory(topic).resolve("manifest.tmp"));
        assertThrows(IOException.class, () -> store.store().salvage(topic, topic.partition(0), offsets, others, false));
        Files.delete(obstacle);

        // When
        var loss = store.store().salvage(topic, topic.partition(0), offsets, others, false);

        // Then
        assertEquals(new LogLoss(1, List.of(new OffsetRange(0, 1)), 0, 0, 0), loss);
        assertEquals(written.subList(1, BATCHES), everything());
        assertEquals(Map.of(), store.store().damages());
        store.close();
    }

    private Path lastSegment() throws IOException {
        return store.segments(topic).getLast();
    }

    private static void cutBytes(Path file, int bytes) throws IOException {
        try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - bytes);
        }
    }

    private List<String> everything() throws IOException {
        return valuesFrom(store.log(topic), 0);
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void salvagesNoRecordsOfAnotherPartition(boolean withItsManifest) throws IOException {
        // Given
        var own = store.create("own", 1, Map.of());
        var foreign = store.create("foreign", 1, Map.of());
        TestStore.append(store.log(own), TestStore.batch("a"));
        TestStore.append(store.log(foreign), TestStore.batch("b"));
        store.restart();
        for (var name : List.of("00000000000000000000.log", "manifest").subList(0, withItsManifest ? 2 : 1)) {
            Files.copy(
                    store.directory(foreign).resolve(name),
                    store.directory(own).resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        // When
        var loss = store.store().salvage(own, own.partition(0), new OffsetRange(0, 1), List.of(), false);

        // Then
        assertEquals(new LogLoss(1, List.of(new OffsetRange(0, 1)), 0, 0, 0), loss);
        assertEquals(List.of(), TestStore.valuesFrom(store.log(own), 0));
    }

    @Test
    void givesUpNoFileThatItMayNotRead() throws IOException {
        // Given
        var own = store.create("own", 1, Map.of());
        TestStore.append(store.log(own), TestStore.batch("a"));
        store.restart();
        var segment = Files.setPosixFilePermissions(store.segment(own, 0, ".log"), Set.of());
        Assumptions.assumeFalse(Files.isReadable(segment), "root may read every file");

        // When
        var refusal = assertThrows(
                IOException.class,
                () -> store.store().salvage(own, own.partition(0), new OffsetRange(0, 1), List.of(), true));

        // Then
        assertEquals(
                "permission denied for " + segment + ": let the node's user read and write it", refusal.getMessage());
    }

    @Test
    void salvagesTheUnflushedRecordsOfAKilledNodeThatHasLostItsManifest() throws IOException {
        // Given
        store.log(topic).flush();
        append(store.log(topic), batch("unflushed"));
        written.add(BATCHES + "=unflushed");
        store.crash();
        TestStore.flip(store.directory(topic).resolve("manifest"), 0);
        store.reopen();

        // When
        var offsets = new OffsetRange(0, store.log(topic).endOffset());
        var loss = store.store().salvage(topic, topic.partition(0), offsets, List.of(), false);

        // Then
        assertEquals(0, loss.lostOffsets());
        assertEquals(written, everything());
    }
}
