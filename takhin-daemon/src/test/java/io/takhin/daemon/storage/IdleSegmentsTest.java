package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class IdleSegmentsTest {

    private static final int RECORDS = 60;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    @TempDir
    Path temporary;

    private TestStore store;
    private TopicState topic;
    private long startMs;

    @BeforeEach
    void open() throws Exception {
        store = new TestStore(temporary.resolve("logs"));
        topic = store.create("t", 1, Map.of("internal.segment.bytes", "300", "index.interval.bytes", "0"));
        startMs = store.time.milliseconds();
        write(0, RECORDS);
    }

    @AfterEach
    void close() throws Exception {
        store.close();
    }

    @Test
    void haveNoOpenFileAndNoMapping() throws Exception {
        // Given
        assertTrue(filesInUse() > 0);

        // When
        untilNoFileIsInUse(this::releaseAll);

        // Then
        assertEquals(values(0, RECORDS), valuesFrom(store.log(topic), 0));
    }

    @Test
    void areClosedAtOnceWhenFilesAreScarce() throws Exception {
        // Given: records that are not flushed yet
        write(RECORDS, 2 * RECORDS);
        assertTrue(filesInUse() > 0);

        // When
        untilNoFileIsInUse(store.store().maintenance()::releaseAll);

        // Then
        assertEquals(values(0, 2 * RECORDS), valuesFrom(store.log(topic), 0));
    }

    @Test
    void areFoundByTime() throws Exception {
        // Given
        releaseAll();

        // When
        var found = store.log(topic).offsetAt(new OffsetQuery.AtTime(startMs + 33));

        // Then
        assertEquals(33, found.offset());
        assertEquals(
                RECORDS - 1,
                store.log(topic)
                        .offsetAt(new OffsetQuery.MaxTimestamp(Isolation.READ_UNCOMMITTED))
                        .offset());
    }

    @Test
    void areFoundByTheTimestampsOfRecordsAppendedAfterALookup() throws Exception {
        // Given
        var small = store.create("small", 1, Map.of());
        var log = store.log(small);
        TestStore.append(log, TestStore.batchAt(startMs, "a"));
        log.advanceHighWatermark(1);
        long before = log.offsetAt(new OffsetQuery.AtTime(startMs + 1)).offset();

        // When
        TestStore.append(log, TestStore.batchAt(startMs + 1, "b"));
        log.advanceHighWatermark(2);

        // Then
        assertEquals(-1, before);
        assertEquals(1, log.offsetAt(new OffsetQuery.AtTime(startMs + 1)).offset());
    }

    @Test
    void acceptAppendsAndAreRecoveredAfterACrash() throws Exception {
        // Given
        releaseAll();
        write(RECORDS, 2 * RECORDS);
        releaseAll();
        write(2 * RECORDS, 3 * RECORDS);
        store.log(topic).flush();

        // When
        store.crash();
        store.reopen();

        // Then
        assertEquals(values(0, 3 * RECORDS), valuesFrom(opened(), 0));
    }

    @Test
    void areSyncedByTheFirstFlushAfterACrash() throws Exception {
        // Given: segments that were written to the page cache only, and closed after their recovery
        store.crash();
        store.reopen();
        long before = filesInUse(".log");

        // When
        opened().flush();

        // Then
        assertEquals(0, before);
        assertEquals(store.segments(topic).size(), filesInUse(".log"));
    }

    @Test
    void areClosedCleanly() throws Exception {
        // Given
        releaseAll();

        // When
        store.restart();

        // Then
        assertEquals(0, filesInUse());
        assertEquals(values(0, RECORDS), valuesFrom(opened(), 0));
    }

    @Test
    void servesWhatWasReadBeforeTheFileWasClosed() throws Exception {
        // Given
        var log = store.log(topic);
        ReadResult read = TestStore.done(log.read(new ReadRequest(7, 100, true, Isolation.READ_UNCOMMITTED)));

        // When
        releaseAll();

        // Then
        var sent = new ByteArrayOutputStream();
        assertEquals(100, read.records().transferTo(Channels.newChannel(sent), 0, 100));
    }

    @Test
    void areDeletedByRetention() throws Exception {
        // Given
        var shorter = new TreeMap<>(topic.configs());
        shorter.put("retention.bytes", "900");
        store.store().configure(topic.withConfigs(shorter));
        releaseAll();

        // When
        store.retain();

        // Then
        var log = store.log(topic);
        assertTrue(log.startOffset() > 0);
        assertEquals(values((int) log.startOffset(), RECORDS), valuesFrom(log, log.startOffset()));
    }

    private void write(int from, int to) throws IOException {
        for (int n = from; n < to; n++) {
            append(store.log(topic), keyed(startMs + n, "key", "value" + n));
        }
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> n + "=value" + n).toList();
    }

    private PartitionLog opened() throws IOException {
        var log = store.log(topic);
        log.advanceHighWatermark(log.endOffset());
        return log;
    }

    @FunctionalInterface
    private interface Release {
        void run() throws IOException;
    }

    /** Repeats a release, because Kafka flushes each finished segment in the background, which uses its file. */
    private void untilNoFileIsInUse(Release release) throws IOException {
        long startNs = System.nanoTime();
        do {
            release.run();
        } while (filesInUse() > 0 && System.nanoTime() - startNs < DEADLINE.toNanos());
        assertEquals(0, filesInUse());
    }

    private void releaseAll() throws IOException {
        store.log(topic).flush();
        store.store().maintenance().releaseIdle();
        store.store().maintenance().releaseIdle();
    }

    /** Descriptors and mappings of this process for segments and indexes of the topic. */
    private long filesInUse() throws IOException {
        return filesInUse("");
    }

    private long filesInUse(String suffix) throws IOException {
        var directory = store.directory(topic).toRealPath().toString();
        long mapped = Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(directory) && line.endsWith(suffix))
                .count();
        try (var descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return mapped
                    + descriptors
                            .filter(link -> pointsInto(link, directory, suffix))
                            .count();
        }
    }

    private static boolean pointsInto(Path link, String directory, String suffix) {
        try {
            var file = Files.readSymbolicLink(link).toString();
            return file.startsWith(directory) && file.endsWith(suffix);
        } catch (IOException e) {
            return false;
        }
    }
}
