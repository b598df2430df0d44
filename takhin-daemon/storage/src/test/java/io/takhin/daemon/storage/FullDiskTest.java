package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.testing.SmallDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full disk fails writes, but is never damage, and keeps no record from being read. */
class FullDiskTest {

    private final SmallDisks disks = new SmallDisks();
    private final List<String> written = new ArrayList<>();
    private TestStore store;
    private TopicState topic;
    private boolean isFull;

    @BeforeEach
    void fill(@TempDir Path temporary) throws IOException {
        var disk = temporary.resolve("small");
        assumeTrue(disks.mount(disk, 4), "only root can mount a small disk");
        store = new TestStore(disk.resolve("logs"));
        topic = store.create(
                "orders",
                1,
                Map.of(
                        "internal.segment.bytes",
                        "50000",
                        "cleanup.policy",
                        "compact,delete",
                        "file.delete.delay.ms",
                        "0"));
        for (int n = 0; n < 12; n++) {
            appendOne();
        }
        store.store().maintenance().checkpoint();
        appendOne();
        disks.fill();
        isFull = true;
    }

    @AfterEach
    void close() throws IOException {
        try (disks) {
            if (store != null) {
                var damages = store.store().damages();
                if (isFull) {
                    makeRoom();
                }
                store.close();
                assertEquals(Map.of(), damages);
            }
        }
    }

    @Test
    void keepsIdleLogsReadable() throws IOException {
        // When
        store.restAll();
        store.store().maintenance().inspectSome();

        // Then
        assertEquals(written, valuesFrom(store.log(topic), 0));
    }

    @Test
    void servesALogThatWasClosedAndOpenedMeanwhile() throws IOException {
        // When
        assertThrows(IOException.class, store::stop);
        store.reopen();

        // Then
        assertEquals(written, valuesFrom(store.log(topic), 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {9000, 45_000})
    void continuesAfterASegmentOrItsIndexCouldNotGrow(int bytes) throws IOException {
        // When
        var failure = assertThrows(IOException.class, () -> append(store.log(topic), batch("x".repeat(bytes))));
        makeRoom();
        for (int n = 0; n < 5; n++) {
            appendOne();
        }
        store.restart();

        // Then
        assertEquals(OfflineCause.DISK_FULL, OfflineCause.of(failure));
        assertEquals(written, valuesFrom(store.log(topic), 0));
    }

    @Test
    void freesSpaceByATrim() throws IOException {
        // When
        store.trim(topic, 5);
        store.store().maintenance().freeSpace();
        appendOne();

        // Then
        assertEquals(written.subList(5, 14), valuesFrom(store.log(topic), 5));
    }

    @Test
    void reportsAFailedCompactionAndRepeatsIt() throws IOException {
        // Given
        store.store().maintenance().compact();
        var problems = store.store().compactionProblems();

        // When
        makeRoom();
        store.time.advanceMs(Duration.ofMinutes(5).toMillis());
        store.store().maintenance().compact();

        // Then
        assertEquals(Set.of(topic.partition(0)), problems.keySet());
        assertEquals(Map.of(), store.store().compactionProblems());
        assertEquals(written.subList(9, 13), valuesFrom(store.log(topic), 0));
    }

    private void makeRoom() throws IOException {
        disks.empty();
        isFull = false;
    }

    private void appendOne() throws IOException {
        var value = "x".repeat(9000);
        written.add(append(store.log(topic), batch(value)).baseOffset() + "=" + value);
    }
}
