package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.commit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.CapturedLog;
import io.takhin.daemon.core.replica.AppendOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScrubberTest {

    private static final int EVERYTHING = 1 << 30;

    @TempDir
    Path directory;

    @RegisterExtension
    final CapturedLog log = new CapturedLog("io.takhin.daemon.storage.log");

    @Test
    void findsDamageInRecordsThatWereVerifiedBefore() throws Exception {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given a log with several segments, which were written in this run
            var topic = store.create("t", 1, Map.of("internal.segment.bytes", "300"));
            for (int n = 0; n < 9; n++) {
                TestStore.write(store.log(topic), batch("value" + n), AppendOrigin.CLIENT, 0);
            }
            var maintenance = store.store().maintenance();
            maintenance.scrub(EVERYTHING);
            assertEquals(Map.of(), store.store().damages());
            assertEquals(List.of(), log.events(), "no index is rebuilt");
            var segment = store.segments(topic).get(1);
            TestStore.flip(segment, 70);

            // When
            maintenance.scrub(EVERYTHING);
            var early = store.store().damages();
            store.time.advanceMs(Duration.ofDays(1).toMillis());
            maintenance.scrub(EVERYTHING);

            // Then
            assertEquals(Map.of(), early, "once a day");
            assertEquals(Set.of(topic.partition(0)), store.store().damages().keySet());
            var text = store.store().damages().get(topic.partition(0));
            assertTrue(text.startsWith(segment + " is damaged from byte "), text);

            // When the file is restored, as the message advises
            TestStore.flip(segment, 70);
            store.restart();
            maintenance = store.store().maintenance();
            maintenance.scrub(EVERYTHING);

            // Then
            assertEquals(Map.of(), store.store().damages());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsASegmentThatWasDeleted(boolean active) throws Exception {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given
            var topic = store.create("t", 1, Map.of("internal.segment.bytes", "300"));
            for (int n = 0; n < 9; n++) {
                TestStore.write(store.log(topic), batch("value"), AppendOrigin.CLIENT, 0);
            }
            var maintenance = store.store().maintenance();
            maintenance.inspectSome();
            assertEquals(Map.of(), store.store().damages());

            // When
            var segments = store.segments(topic);
            Files.delete((active ? segments.getLast() : segments.getFirst()));
            maintenance.inspectSome();

            // Then
            assertTrue(store.store().damages().get(topic.partition(0)).contains("is missing"));
        }
    }

    @Test
    void readsNoMoreThanAllowedAtOnce() throws Exception {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given two damaged logs, and as many bytes as opening one file counts
            var found = new ArrayList<PartitionId>();
            var maintenance = store.store().maintenance();
            store.store().onDamage((partition, _) -> found.add(partition));
            for (var name : List.of("a", "b")) {
                var topic = store.create(name, 1, Map.of());
                TestStore.write(store.log(topic), batch("value"), AppendOrigin.CLIENT, 0);
                TestStore.flip(store.segments(topic).getFirst(), 70);
            }

            // When
            maintenance.scrub(1 << 20);
            int first = Set.copyOf(found).size();
            maintenance.scrub(1 << 20);

            // Then
            assertEquals(1, first);
            assertEquals(2, Set.copyOf(found).size());
            assertEquals(Map.of(), store.store().damages(), "another component repairs them");
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "8000000, 3"})
    void countsTheBytesThatItHasRead(int valueBytes, int runs) throws Exception {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given three segments, of which the last is damaged
            var topic = store.create("t", 1, Map.of("internal.segment.bytes", "100"));
            for (int n = 0; n < 3; n++) {
                commit(store.log(topic), 0, batch("x".repeat(valueBytes)));
            }
            TestStore.flip(store.segments(topic).getLast(), 70);

            // When
            int needed = 0;
            for (; needed < 10 && store.store().damages().isEmpty(); needed++) {
                store.store().maintenance().scrub(6 << 20);
            }

            // Then
            assertEquals(runs, needed);
        }
    }
}
