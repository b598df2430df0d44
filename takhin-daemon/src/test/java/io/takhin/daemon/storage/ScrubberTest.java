package io.takhin.daemon.storage;

import static io.takhin.daemon.port.Records.batch;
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
import org.junit.jupiter.params.provider.ValueSource;

class ScrubberTest {

    private static final int EVERYTHING = 1 << 30;

    @TempDir
    Path directory;

    @RegisterExtension
    final CapturedLog log = new CapturedLog("io.takhin.daemon.storage.verify");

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
            assertEquals(Map.of(), maintenance.damages());
            assertEquals(List.of(), log.events(), "no index is rebuilt");
            var segment = store.segments(topic).get(1).log();
            TestStore.flip(segment, 70);

            // When
            maintenance.scrub(EVERYTHING);
            var early = maintenance.damages();
            store.time.advanceMs(Duration.ofDays(1).toMillis());
            maintenance.scrub(EVERYTHING);

            // Then
            assertEquals(Map.of(), early, "once a day");
            assertEquals(Set.of(topic.partition(0)), maintenance.damages().keySet());
            var text = maintenance.damages().get(topic.partition(0));
            assertTrue(text.startsWith(segment + " is damaged at byte "), text);

            // When the file is restored
            TestStore.flip(segment, 70);
            store.time.advanceMs(Duration.ofDays(1).toMillis());
            maintenance.scrub(EVERYTHING);

            // Then
            assertEquals(Map.of(), maintenance.damages());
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
            maintenance.findDeletedFiles();
            assertEquals(Map.of(), maintenance.damages());

            // When
            var segments = store.segments(topic);
            Files.delete((active ? segments.getLast() : segments.getFirst()).log());
            maintenance.findDeletedFiles();

            // Then
            assertTrue(maintenance.damages().get(topic.partition(0)).contains("was deleted while"));
        }
    }

    @Test
    void readsNoMoreThanAllowedAtOnce() throws Exception {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given two damaged logs, and as many bytes as opening one file counts
            var found = new ArrayList<PartitionId>();
            var maintenance = store.store().maintenance();
            maintenance.onDamage((partition, _) -> found.add(partition));
            for (var name : List.of("a", "b")) {
                var topic = store.create(name, 1, Map.of());
                TestStore.write(store.log(topic), batch("value"), AppendOrigin.CLIENT, 0);
                TestStore.flip(store.segments(topic).getFirst().log(), 70);
            }

            // When
            maintenance.scrub(1 << 20);
            int first = Set.copyOf(found).size();
            maintenance.scrub(1 << 20);

            // Then
            assertEquals(1, first);
            assertEquals(2, Set.copyOf(found).size());
            assertEquals(Map.of(), maintenance.damages(), "another component repairs them");
        }
    }
}
