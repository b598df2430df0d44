package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.TopicState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class MirroredBatchesTest {

    private static final TopicId ID = new TopicId(1, 2);
    private static final PartitionId PARTITION = new PartitionId(ID, 0);
    private static final int TERM = 3;
    private static final int SOURCE_EPOCH = 900;

    private DataGroupImage image =
            DataGroupImage.empty(0).at(FeatureLevel.NEWEST).with(topic(new MirrorLink("old", "id")), 1);
    private List<LogEffect> effects;

    private static TopicState topic(MirrorLink link) {
        return new TopicState(ID, "orders", List.of(0), 1, new TreeMap<>(), 0, null, link, Generations.NONE);
    }

    /** Two records of producer 7. */
    private static ByteBuffer batch(long offset) {
        return MemoryRecords.withRecords(
                        (byte) 2,
                        offset,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        7,
                        (short) 0,
                        0,
                        SOURCE_EPOCH,
                        false,
                        new SimpleRecord(new byte[1]),
                        new SimpleRecord(new byte[1]))
                .buffer();
    }

    private boolean append(AppendOrigin origin, ByteBuffer content) {
        var entry = new AppendEntry(0, List.of(new AppendEntry.Item(PARTITION, origin, content)));
        var applied = DataMachine.apply(image, TERM, 1, entry.toBytes());
        image = applied.image();
        effects = applied.effects();
        return ((DataMachine.Reply.Appends) applied.reply()).outcomes().getFirst() instanceof Outcome.Done<Appended>;
    }

    private boolean mirror(long from, long start, ByteBuffer batches) {
        return append(AppendOrigin.MIRROR, new MirroredBatches(from, start, 55, true, batches).toBytes());
    }

    @Test
    void keepsOffsetsAndReplacesTheProducerIdAndTheLeaderEpoch() {
        // When
        assertTrue(mirror(0, 101, batch(100)));

        // Then
        assertEquals(new LogEffect.Reset(PARTITION, 100), effects.getFirst());
        assertEquals(new LogEffect.Trim(PARTITION, 101), effects.getLast());
        var stored = MemoryRecords.readableRecords(((LogEffect.Append) effects.get(1)).stamped())
                .firstBatch();
        stored.ensureValid();
        assertEquals(
                List.of(100L, Producers.MIRRORED_IDS + (1L << 61) + 7, TERM),
                List.of(stored.baseOffset(), stored.producerId(), stored.partitionLeaderEpoch()));
        assertEquals(
                new PartitionState(
                        101, 102, Producers.NONE, false, new MirrorProgress(SOURCE_EPOCH, 55, true), LostOffsets.NONE),
                image.partition(PARTITION));
        assertEquals(
                image,
                RecordJson.read(
                                RecordJson.toBytes(DataSnapshot.of(image)),
                                DataSnapshot.class,
                                RecordJson.Unknown.REFUSE)
                        .image());
    }

    @Test
    void givesNoBatchOutsideOfATransactionTheProducerIdOfOne() {
        for (long id : List.of(0L, 7L, (1L << 61) + 7, Long.MAX_VALUE)) {
            assertNotEquals(MirroredBatches.producerId(7, true), MirroredBatches.producerId(id, false));
            assertNotEquals(MirroredBatches.producerId(id, true), MirroredBatches.producerId(7, false));
        }
    }

    @Test
    void acceptsAGapButNoAppendThatIsRepeatedOrFollowsALostOne() {
        // Given
        assertTrue(mirror(0, 0, batch(0)));

        // Then
        assertFalse(mirror(0, 0, batch(0)));
        assertFalse(mirror(4, 4, batch(4)));
        assertFalse(mirror(2, 2, batch(1)));
        assertEquals(List.of(), effects);
        assertTrue(mirror(2, 2, batch(50)));
        assertEquals(52, image.partition(PARTITION).endOffset());
    }

    @Test
    void doesNotRepairTheChecksumOfADamagedBatch() {
        // Given
        var damaged = batch(0).put(BatchFormat.RECORDS + 6, (byte) 9);

        // Then
        assertFalse(mirror(0, 0, damaged));
    }

    @Test
    void acceptsOnlyTheMirrorBeforeAPromotionAndOnlyOthersAfterIt() {
        // Then
        assertFalse(append(AppendOrigin.CLIENT, batch(0)));
        assertFalse(append(AppendOrigin.COORDINATOR, batch(0)));
        assertTrue(mirror(0, 0, batch(10)));

        // When
        image = image.with(topic(null), 2);

        // Then
        assertFalse(mirror(12, 12, batch(12)));
        assertTrue(append(AppendOrigin.CLIENT, batch(0)));
        assertEquals(12, ((LogEffect.Append) effects.getFirst()).stamped().getLong(0));
    }
}
