package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class StateReplayTest implements CoordinatorPlayback<CoordinatorRecord> {

    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
    private static final CoordinatorRecord OFFSET = CoordinatorRecord.record(
            new OffsetCommitKey().setGroup("g").setTopic("t").setPartition(0),
            new ApiMessageAndVersion(new OffsetCommitValue(), (short) 3));

    private static final TopicPartition NAME = new TopicPartition("state", 0);

    private final SkippedRecords skipped = new SkippedRecords();
    private final StateReplay<CoordinatorRecord> replay = new StateReplay<>(NAME, this, SERDE, skipped);

    private boolean refusing;
    private final List<Long> replayed = new ArrayList<>();

    private long replay(SimpleRecord... records) {
        return replay.replay(MemoryRecords.withRecords(Compression.NONE, records), 0);
    }

    @Test
    void skipsRecordsWithAnInvalidKey() {
        // Given
        var value = SERDE.serializeValue(OFFSET);

        // When
        long next = replay(
                new SimpleRecord(null, value),
                new SimpleRecord(new byte[1], value),
                new SimpleRecord(new byte[] {0, 1, 0, 9, 'g'}, value),
                new SimpleRecord(SERDE.serializeKey(OFFSET), value));

        // Then
        assertEquals(4, next);
        assertEquals(List.of(3L), replayed);
    }

    @Test
    void skipsUnreadableRecordsAndReportsThemUntilTheyAreReplaced() {
        // Given
        var key = SERDE.serializeKey(OFFSET);
        var newer = new SimpleRecord(key, SERDE.serializeValue(OFFSET));

        // When
        long next = replay(newer, new SimpleRecord(key, new byte[1]));
        var reported = skipped.all();
        replay.replay(MemoryRecords.withRecords(2, Compression.NONE, newer), 2);

        // Then
        assertEquals(2, next);
        assertEquals(List.of(new SkippedRecords.Skipped(NAME, 1, "g")), reported);
        assertEquals(List.of(), skipped.all());
        assertEquals(List.of(0L, 2L), replayed);
    }

    @Test
    void skipsRecordsThatTheStateRefuses() {
        // Given
        refusing = true;
        var key = SERDE.serializeKey(OFFSET);

        // When
        replay(new SimpleRecord(key, null));
        var ofTombstone = skipped.all();
        replay(new SimpleRecord(key, SERDE.serializeValue(OFFSET)));

        // Then
        assertEquals(List.of(), ofTombstone);
        assertEquals(1, skipped.all().size());
    }

    @Override
    public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
        if (refusing) {
            throw new IllegalStateException("refused");
        }
        replayed.add(offset);
    }

    @Override
    public void replayEndTransactionMarker(long producerId, short producerEpoch, TransactionResult result) {
        throw new IllegalStateException("no transactions here");
    }

    @Override
    public void updateLastWrittenOffset(long offset) {}

    @Override
    public void updateLastCommittedOffset(long offset) {}
}
