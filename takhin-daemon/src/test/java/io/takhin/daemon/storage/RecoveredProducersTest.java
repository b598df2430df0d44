package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery ends with a snapshot of the producers that it has had in memory. */
class RecoveredProducersTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void areOnlyTheTransactionalOnes(boolean withoutIndex, @TempDir Path directory) throws IOException {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given
            var topic = store.create("t", 1, Map.of());
            TestStore.append(store.log(topic), TestStore.transactional(1, 0, "a"));
            TestStore.append(store.log(topic), TestStore.idempotent(2, 0, 0, "b"));

            // When
            if (withoutIndex) {
                store.stop();
                Files.delete(store.segment(topic, 0, ".index"));
            } else {
                store.crash();
            }
            store.reopen();
            TestStore.append(store.log(topic), TestStore.batch("c"));

            // Then
            assertEquals(3, store.log(topic).endOffset());
            var producers = ProducerStateManager.readSnapshot(
                    store.segment(topic, 2, ".snapshot").toFile());
            assertEquals(
                    List.of(1L),
                    producers.stream().map(ProducerStateEntry::producerId).toList());
        }
    }

    @Test
    void aRebuildThatFailsLeavesNoIndexSoThatItIsRepeated(@TempDir Path directory) throws IOException {
        try (var store = new TestStore(directory.resolve("logs"))) {
            // Given: the last step of the rebuild can't write its file
            var topic = store.create("t", 1, Map.of());
            TestStore.append(store.log(topic), TestStore.transactional(1, 0, "a"));
            store.stop();
            var index = store.segment(topic, 0, ".index");
            var snapshot = store.segment(topic, 1, ".snapshot");
            Files.delete(index);
            Files.deleteIfExists(snapshot);
            Files.createDirectory(snapshot);

            // When
            assertThrows(IOException.class, store::reopen);

            // Then
            assertFalse(Files.exists(index));
        }
    }
}
