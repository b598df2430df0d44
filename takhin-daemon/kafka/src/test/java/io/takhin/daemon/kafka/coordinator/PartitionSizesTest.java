package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class PartitionSizesTest {

    private static final long PRODUCER = 9;

    private final PartitionSizes sizes = new PartitionSizes((_, value) -> value.remaining());

    private static SimpleRecord offset(String group, int partition, String metadata) {
        var key = new OffsetCommitKey().setGroup(group).setTopic("t").setPartition(partition);
        var value = new ApiMessageAndVersion(new OffsetCommitValue().setMetadata(metadata), (short) 3);
        return record(CoordinatorRecord.record(key, value));
    }

    private static SimpleRecord tombstone(String group, int partition) {
        return record(CoordinatorRecord.tombstone(
                new OffsetCommitKey().setGroup(group).setTopic("t").setPartition(partition)));
    }

    private static SimpleRecord record(CoordinatorRecord record) {
        var serde = new GroupCoordinatorRecordSerde();
        return new SimpleRecord(serde.serializeKey(record), serde.serializeValue(record));
    }

    private long count(MemoryRecords records) {
        return sizes.count(records.firstBatch());
    }

    private long append(SimpleRecord... records) {
        return count(MemoryRecords.withRecords(Compression.NONE, records));
    }

    private long appendInTransaction(SimpleRecord... records) {
        return count(MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, 0, records));
    }

    private long end(ControlRecordType type) {
        return count(MemoryRecords.withEndTransactionMarker(PRODUCER, (short) 0, new EndTransactionMarker(type, 0)));
    }

    @Test
    void countsTheNewestRecordOfEachKey() {
        // Given
        long first = append(offset("g", 0, ""));

        // When
        long replaced = append(offset("g", 0, "12345"));
        long same = append(offset("g", 0, "abcde"));
        long second = append(offset("g", 1, ""));
        long removed = append(tombstone("g", 0), tombstone("g", 1), tombstone("g", 2));

        // Then a group has a size of its own
        assertEquals(5, replaced);
        assertEquals(0, same);
        assertTrue(second < first, () -> second + " and " + first);
        assertEquals(-(first + replaced + second), removed);
        assertEquals(0, sizes.bytes());
    }

    @Test
    void knowsGroupsWithState() {
        // Given
        append(offset("g", 0, ""), offset("g", 1, ""));

        // When
        append(tombstone("g", 0));
        boolean withOne = sizes.hasOwner("g");
        append(tombstone("g", 1));

        // Then
        assertTrue(withOne);
        assertFalse(sizes.hasOwner("g"));
        assertFalse(sizes.hasOwner("h"));
    }

    @Test
    void countsTheMemoryOfEachGroup() {
        // Given
        append(offset("g", 0, "x".repeat(1000)), offset("h", 0, ""), offset("h", 1, "x".repeat(5000)));
        long before = sizes.bytes("g");

        // When
        append(offset("g", 0, "x".repeat(3000)), tombstone("h", 1));

        // Then
        assertEquals(1, before / 1000);
        assertEquals(3, sizes.bytes("g") / 1000);
        assertEquals(0, sizes.bytes("h") / 1000);
    }

    @Test
    void ignoresRecordsWithoutAGroup() {
        // When
        append(
                new SimpleRecord(null, new byte[1]),
                new SimpleRecord(new byte[3], new byte[1]),
                new SimpleRecord(new byte[] {0, 1, 0, 9, 'g'}, new byte[1]),
                new SimpleRecord(new byte[] {0, 1, -1, -1}, new byte[1]));

        // Then
        assertEquals(0, sizes.bytes());
    }

    @Test
    void countsAnOpenTransactionInAddition() {
        // Given
        append(offset("g", 0, "12345"));
        long before = sizes.bytes();

        // When
        long open = appendInTransaction(offset("g", 0, "1234567"));
        long committed = end(ControlRecordType.COMMIT);

        // Then
        assertTrue(open > 2, () -> open + " bytes");
        assertEquals(2 - open, committed);
        assertEquals(before + 2, sizes.bytes());
    }

    @Test
    void forgetsAnAbortedTransaction() {
        // Given
        append(offset("g", 0, "12345"));
        long before = sizes.bytes();

        // When
        appendInTransaction(offset("g", 0, ""), offset("h", 0, ""));
        end(ControlRecordType.ABORT);

        // Then
        assertEquals(before, sizes.bytes());
        assertFalse(sizes.hasOwner("h"));
    }

    @Test
    void distinguishesUpdatesFromGrowth() {
        // Given
        append(offset("g", 0, "12345"));

        // Then
        assertTrue(isUpdate(offset("g", 0, "abcde")));
        assertFalse(isUpdate(offset("g", 0, "123456")));
        assertFalse(isUpdate(offset("g", 1, "")));
    }

    private boolean isUpdate(SimpleRecord record) {
        var key = new byte[record.key().remaining()];
        record.key().duplicate().get(key);
        var value = new byte[record.value().remaining()];
        record.value().duplicate().get(value);
        return sizes.isUpdate(key, value);
    }
}
