package io.takhin.common.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.backup.BackupKeys.History;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupStoreTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(7, 9), 0);
    private static final History HISTORY = new History(100, 2);
    private static final StoredRange RANGE = new StoredRange(0, 0, 2, 100, 100);

    private final MemoryStore store = new MemoryStore();
    private final BackupStore backup = new BackupStore(store, "c", Optional.empty());

    @BeforeEach
    void storeRecords() throws IOException {
        put(BackupKeys.records("c", PARTITION, HISTORY, RANGE));
    }

    private void put(String key) throws IOException {
        store.put(key, List.of(ByteBuffer.allocate(1)));
    }

    @Test
    void objectsOfOthersDoNotHideAPartition() throws IOException {
        // Given
        put(BackupKeys.records("c", PARTITION) + "0000000000100-9999999999999999999/" + RANGE.name());
        put(BackupKeys.records("c") + "notes.txt");
        var found = new HashMap<PartitionId, Set<History>>();

        // When
        backup.partitions(
                Optional.empty(),
                (id, objects) -> found.put(id, Set.copyOf(objects.histories().keySet())));

        // Then
        assertEquals(Map.of(PARTITION, Set.of(HISTORY)), found);
    }

    @Test
    void aFailureOfTheCallerIsNotMistakenForAnObjectOfOthers() {
        assertThrows(
                IllegalArgumentException.class,
                () -> backup.partitions(Optional.empty(), (_, _) -> {
                    throw new IllegalArgumentException("of the caller");
                }));
    }
}
