package io.takhin.common.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupKeys.History;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.snapshot.SnapshotHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a partition had at a time. Times are small numbers; each batch has one record. */
class BackupInputTest {

    private static final TopicId TOPIC = new TopicId(7, 9);
    private static final PartitionId PARTITION = new PartitionId(TOPIC, 0);
    private static final History FIRST = new History(100, 2);

    private final MemoryStore store = new MemoryStore();

    @Test
    void takesTheCopyWholeAndLaterRecordsByTheirTime() throws IOException {
        // Given
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 999), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 4, 100, 200), at(2, 110), at(3, 190));
        put(FIRST, new StoredRange(0, 4, 8, 200, 300), at(4, 50), at(5, 250), at(6, 210), at(7, 260));

        // Then
        assertEquals("[0, 1] 0-2", restored(100));
        assertEquals("[0, 1, 2] 0-3", restored(189));
        assertEquals("[0, 1, 2, 3] 0-4", restored(200), "nothing that was committed later");
        assertEquals("[0, 1, 2, 3, 4] 0-5", restored(249), "an old timestamp counts as the earliest time possible");
        assertEquals("[0, 1, 2, 3, 4, 5, 6] 0-7", restored(250), "in order, whatever the timestamps are");
        assertEquals("[0, 1, 2, 3, 4, 5, 6, 7] 0-8", restored(300));
        assertEquals("[0, 1, 2, 3, 4, 5, 6, 7] 0-8", restored(9000));
    }

    @Test
    void ignoresTimestampsFromTheFuture() throws IOException {
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 5, 100, 200), at(2, 99_999), at(3, 150), at(4, 99_999));

        assertEquals("[0, 1, 2] 0-3", restored(149));
        assertEquals("[0, 1, 2, 3, 4] 0-5", restored(150));
    }

    @Test
    void takesRecordsThatTwoLeadersStoredOnce() throws IOException {
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 4, 100, 200), at(2, 110), at(3, 120));
        put(FIRST, new StoredRange(0, 2, 5, 100, 210), at(2, 110), at(3, 120), at(4, 205));
        put(FIRST, new StoredRange(0, 4, 6, 200, 220), at(4, 205), at(5, 215));

        assertEquals("[0, 1, 2, 3, 4, 5] 0-6", restored(300));
        assertEquals("[0, 1, 2, 3, 4] 0-5", restored(212));
    }

    @Test
    void continuesAHistoryThatEndedBeforeTheTimeWithTheCopyOfTheNextOne() throws IOException {
        // Given
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 3, 100, 120), at(2, 110));
        var compacted = new History(200, 5);
        put(compacted, new StoredRange(0, 0, 5, 200, 200), at(1, 1), at(3, 130), at(4, 170));
        put(compacted, new StoredRange(0, 5, 6, 200, 300), at(5, 1));

        // Then
        assertEquals("[0, 1, 2] 0-3", restored(129));
        assertEquals("[0, 1, 2, 3] 0-4", restored(150));
        assertEquals("[0, 1, 2, 3, 4] 0-5", restored(199));
        assertEquals("[1, 3, 4] 0-5", restored(200));
    }

    @Test
    void usesTheNewestCompleteHistory() throws IOException {
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 3, 100, 400), at(2, 310));
        var compacted = new History(200, 2);
        put(compacted, new StoredRange(0, 0, 2, 200, 200), at(1, 1));
        var unfinished = new History(300, 3);
        put(unfinished, new StoredRange(0, 0, 1, 300, 300), at(0, 1));

        assertEquals("[0, 1] 0-2", restored(199));
        assertEquals("[1] 0-2", restored(350));
    }

    @Test
    void startsWhereThePartitionStarted() throws IOException {
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(1, 2, 3, 100, 200), at(2, 110));
        put(FIRST, new StoredRange(3, 3, 3, 200, 300));

        assertEquals("[0, 1] 0-2", restored(105));
        assertEquals("[0, 1, 2] 1-3", restored(250));
        assertEquals("[] 3-3", restored(300));

        // When: retention deletes what no restore to a later time needs
        store.objects.keySet().removeIf(key -> key.contains("0000000000000000000-0000000000000000002-"));

        // Then
        assertEquals("[2] 2-3", restored(190));
    }

    @Test
    void cutsTheFirstCopyOfANewPartition() throws IOException {
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 70), at(1, 80));

        assertEquals("[] 0-0", restored(60));
        assertEquals("[0] 0-1", restored(75));
    }

    @Test
    void readsObjectsThatWereJoinedMeanwhile() throws IOException {
        // Given
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 3, 100, 200), at(2, 110));
        put(FIRST, new StoredRange(0, 3, 4, 200, 300), at(3, 210));
        try (var input = input(300)) {
            // When
            var keys = List.copyOf(store.objects.keySet());
            var joined = BackupKeys.records("c", PARTITION, FIRST, new StoredRange(0, 0, 4, 100, 300));
            store.put(
                    joined,
                    keys.stream().map(store.objects::get).map(ByteBuffer::wrap).toList());
            store.delete(keys);

            // Then
            assertEquals("[0, 1, 2, 3] 0-4", read(input));
        }
    }

    @Test
    void namesMissingRecordsAndDamagedObjects() {
        // Given
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 4, 5, 200, 300), at(4, 210));

        // When
        var gap = assertThrows(TakhinException.class, () -> restored(300));
        var key = store.objects.firstKey();
        store.objects.get(key)[50] ^= 1;
        var damage = assertThrows(TakhinException.class, () -> restored(100));

        // Then
        assertEquals(ErrorCode.BAD_DATA, gap.error().code());
        assertTrue(gap.error().message().startsWith("the backup has no records 2 to 3 of orders 0"), gap.getMessage());
        assertEquals(ErrorCode.BAD_DATA, damage.error().code());
        assertTrue(damage.error().message().contains(key), damage.getMessage());
    }

    @Test
    void findsAllDamageWhenEverythingIsVerified() throws IOException {
        // Given
        put(FIRST, new StoredRange(0, 0, 2, 100, 100), at(0, 1), at(1, 1));
        put(FIRST, new StoredRange(0, 2, 3, 100, 200), at(2, 110));
        put(FIRST, new StoredRange(0, 4, 5, 200, 300), at(4, 210));
        var damaged = store.objects.firstKey();
        store.objects.get(damaged)[50] ^= 1;
        var backup = new BackupStore(store, "c", Optional.empty());

        // When
        var all = BackupCheck.run(backup, Optional.empty(), _ -> {});

        // Then
        assertEquals(2, all.problems());
        assertEquals(2, all.objects());
        assertEquals(damaged, all.listed().getFirst().key());
        assertEquals("records 3 to 3 are missing", all.listed().getLast().message());
    }

    @Test
    void theNewestStateIsThatOfTheSlowestNodeThatStillStores() {
        int minute = 60_000;

        assertEquals(Optional.of(60L * minute), BackupStore.newest(Map.of(1, 62L * minute, 2, 60L * minute)));
        assertEquals(Optional.of(62L * minute), BackupStore.newest(Map.of(1, 62L * minute, 2, 40L * minute)));
        assertEquals(Optional.empty(), BackupStore.newest(Map.of()));
    }

    @Test
    void refusesMetadataOfANewerVersion() {
        // Given
        var key = BackupKeys.metadata("c", 100);
        var json = StandardCharsets.UTF_8.encode("{\"version\": 2, \"cluster\": 7}");
        store.put(key, Sealed.write(key, List.of(json), Optional.empty()));

        // When
        var refused =
                assertThrows(TakhinException.class, () -> new BackupStore(store, "c", Optional.empty()).metadata(100));

        // Then
        assertEquals(
                "unsupported version 2 of the backup format (" + key + ")",
                refused.error().message());
    }

    private static ByteBuffer at(long offset, long timestampMs) {
        var batch = ByteBuffer.allocate(BatchFormat.RECORDS);
        return batch.putLong(0, offset)
                .putInt(BatchFormat.LENGTH, BatchFormat.RECORDS - BatchFormat.PREFIX)
                .putLong(BatchFormat.MAX_TIMESTAMP, timestampMs);
    }

    private void put(History history, StoredRange range, ByteBuffer... batches) {
        var all = ByteBuffer.allocate(batches.length * BatchFormat.RECORDS);
        Arrays.stream(batches).forEach(all::put);
        store.put(
                BackupKeys.records("c", PARTITION, history, range),
                RecordObject.write(PARTITION, new RecordObject.Part(range, all.flip()), Optional.empty()));
    }

    private BackupInput input(long timeMs) throws IOException {
        var topic = new TopicDefinition("orders", TOPIC.toString(), 1, 1, 5, Map.of(), null);
        var cluster = new SnapshotHeader("c", 1, 0, List.of(), List.of(topic), List.of(), null);
        var metadata = new BackupMetadata(1, cluster, List.of(), List.of(), List.of(), List.of());
        return BackupInput.open(new BackupStore(store, "c", Optional.empty()), metadata, timeMs);
    }

    /** The offsets of the records, and the range of the partition. */
    private String restored(long timeMs) throws IOException {
        try (var input = input(timeMs)) {
            return read(input);
        }
    }

    private static String read(BackupInput input) throws IOException {
        var offsets = new ArrayList<Long>();
        for (var read = input.next(); read.isPresent(); read = input.next()) {
            var batches = read.get().batches();
            for (int at = batches.position(); at < batches.limit(); at += BatchFormat.RECORDS) {
                offsets.add(batches.getLong(at));
            }
        }
        var range = input.ranges().getFirst();
        return offsets + " " + range.start() + "-" + range.end();
    }
}
