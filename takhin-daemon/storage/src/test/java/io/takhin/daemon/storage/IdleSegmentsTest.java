package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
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

    @TempDir
    Path temporary;

    private TestStore store;
    private TopicState topic;
    private long startMs;

    @BeforeEach
    void open() throws Exception {
        store = new TestStore(temporary.resolve("logs"));
        topic = store.create("t", 1, Map.of("internal.segment.bytes", "300"));
        startMs = store.time.milliseconds();
        write(0, RECORDS);
    }

    @AfterEach
    void close() throws Exception {
        store.close();
    }

    @Test
    void areFoundByTime() throws Exception {
        // Given
        store.restAll();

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
        store.restAll();
        write(RECORDS, 2 * RECORDS);
        store.restAll();
        write(2 * RECORDS, 3 * RECORDS);
        store.log(topic).flush();

        // When
        store.crash();
        store.reopen();

        // Then
        assertEquals(values(0, 3 * RECORDS), valuesFrom(store.log(topic), 0));
    }

    @Test
    void areClosedCleanly() throws Exception {
        // Given
        store.restAll();

        // When
        store.restart();

        // Then
        assertEquals(0, store.openFiles());
        assertEquals(values(0, RECORDS), valuesFrom(store.log(topic), 0));
    }

    @Test
    void servesWhatWasReadBeforeTheFileWasClosed() throws Exception {
        // Given
        var log = store.log(topic);
        ReadResult read = TestStore.done(log.read(new ReadRequest(7, 100, true, Isolation.READ_UNCOMMITTED)));

        // When
        store.restAll();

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
        store.restAll();

        // When
        store.retain();

        // Then
        var log = store.log(topic);
        assertTrue(log.startOffset() > 0);
        assertEquals(values((int) log.startOffset(), RECORDS), valuesFrom(log, log.startOffset()));
    }

    @Test
    void haveNoOpenFile() throws Exception {
        // Given
        var read = valuesFrom(store.log(topic), 0);
        long whileActive = store.openFiles();

        // When
        store.restAll();

        // Then
        assertEquals(values(0, RECORDS), read);
        assertEquals(1, whileActive);
        assertEquals(0, store.openFiles());
    }

    private void write(int from, int to) throws IOException {
        for (int n = from; n < to; n++) {
            append(store.log(topic), keyed(startMs + n, "key", "value" + n));
        }
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> n + "=value" + n).toList();
    }
}
