package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Producers.Plan;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.memory.StateLimit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The memory of producers, and what happens to them when it is used up. */
class ProducerEvictionTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long DEFAULT_HEAP_BYTES = 370L << 20;
    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", Collections.nCopies(500, 0), 1, new TreeMap<>(), 5, null);
    private static final PartitionId FIRST = TOPIC.partition(0);

    private DataGroupImage image =
            DataGroupImage.empty(0).at(FeatureLevel.NEWEST).with(TOPIC, 1);

    private static BatchHeader batch(long id, int epoch, int sequence) {
        return batch(id, epoch, sequence, NOW);
    }

    private static BatchHeader batch(long id, int epoch, int sequence, long timestampMs) {
        return new BatchHeader(0, 70, false, false, 0, id, (short) epoch, sequence, timestampMs, false);
    }

    private static BatchHeader rebuilt(long id, int sequence, long timestampMs) {
        return new BatchHeader(0, 70, false, false, 0, id, (short) 0, sequence, timestampMs, true);
    }

    private Plan plan(BatchHeader batch, long nowMs) {
        var state = image.partition(FIRST);
        return state.producers().plan(List.of(batch), AppendOrigin.CLIENT, state.endOffset(), nowMs);
    }

    private void write(BatchHeader batch, long nowMs) {
        var planned = assertInstanceOf(Plan.Append.class, plan(batch, nowMs), batch::toString);
        image = image.with(FIRST, new PartitionState(0, planned.endOffsetExclusive(), planned.producers()));
    }

    private Reason refused(BatchHeader batch) {
        return assertInstanceOf(Plan.Refused.class, plan(batch, NOW))
                .rejection()
                .reason();
    }

    private DataMachine.Applied apply(DataCommand command) {
        var applied = DataMachine.apply(image, 1, 1, DataGroup.toBytes(command));
        image = applied.image();
        return applied;
    }

    private ProducerMemory memory(long bytesMax) {
        return new ProducerMemory(new StateLimit("producer-state", bytesMax), () -> List.of(image));
    }

    private DataGroupImage reloaded() {
        return DataGroup.imageOf(RecordJson.toBytes(DataSnapshot.of(image, Set.of())));
    }

    @Test
    void aDefaultNodeHoldsAMillionPairsOfProducerAndPartition() {
        // Given a partition with a billion records, and ids after many years
        var byId = new HashMap<Long, ProducerState>();
        for (int n = 0; n < 2000; n++) {
            long offset = 1_000_000_000L + 50L * n;
            byId.put(
                    90_000_000L + 7L * n,
                    new ProducerState(
                            0,
                            List.of(new ProducerState.Batch(0, 49, offset, offset + 49)),
                            0,
                            NOW + n,
                            null,
                            NOW + n - 100));
        }
        var state = new PartitionState(0, 2_000_000_000L, Producers.of(byId));

        // When
        TOPIC.partitions().forEach(partition -> image = image.with(partition, state));

        // Then
        assertEquals(
                Optional.empty(),
                memory(MemoryShare.PRODUCER_STATE.of(DEFAULT_HEAP_BYTES)).eviction());
        assertEquals(byId, reloaded().producers(TOPIC.partition(499)).byId());
    }

    @Test
    void theTableAgreesWithAMapAndItsPagesDoNotDependOnItsHistory() {
        // Given
        var random = new Random(7);
        var expected = new HashMap<Long, ProducerState>();
        var table = ProducerTable.EMPTY;

        // When
        for (int n = 0; n < 5000; n++) {
            long id = random.nextInt(10) == 0 ? random.nextLong(Long.MAX_VALUE) : random.nextInt(1000);
            var batches = Stream.generate(() -> new ProducerState.Batch(
                            random.nextInt(), random.nextInt(), random.nextLong(), random.nextLong()))
                    .limit(random.nextInt(17))
                    .toList();
            var state = new ProducerState(
                    random.nextInt(),
                    batches,
                    random.nextInt(),
                    random.nextLong(),
                    n % 2 == 0 ? null : ProducerState.Transaction.OPEN,
                    n % 3 == 0 ? null : random.nextLong());
            expected.put(id, state);
            table = table.plus(id, state);
        }

        // Then
        assertEquals(expected, table);
        assertEquals(table, expected);
        assertEquals(expected, ProducerTable.ofPages(table.toPages()));
        assertArrayEquals(
                ProducerTable.of(expected).toPages().toArray(), table.toPages().toArray());
    }

    @Test
    void idleProducersLoseOldOffsetsBeforeAnyIsEvicted() {
        // Given
        for (int id = 0; id < 100; id++) {
            for (int sequence = 0; sequence < 16; sequence++) {
                write(batch(id, 0, sequence), NOW + id);
            }
        }
        var memory = memory(image.producerBytes() * 100 / 70);

        // When
        apply(memory.eviction().orElseThrow());

        // Then
        assertEquals(Optional.empty(), memory.eviction());
        assertEquals(100, image.producers(FIRST).byId().size());
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(batch(0, 0, 0)));
        assertEquals(new Plan.Duplicate(15, 16), plan(batch(0, 0, 15), NOW));
        assertEquals(new Plan.Duplicate(99 * 16, 99 * 16 + 1), plan(batch(99, 0, 0), NOW));
    }

    @Test
    void theLongestIdleAreEvictedAndTheirRetriesAreNeverAppended() {
        // Given
        for (int id = 0; id < 20_000; id++) {
            write(batch(id, 0, 0, NOW + id), NOW + id);
        }
        var memory = memory(image.producerBytes() * 100 / 70);

        // When
        apply(memory.eviction().orElseThrow());
        var evicted = image;
        image = reloaded();

        // Then
        assertEquals(evicted, image);
        assertEquals(Optional.empty(), memory.eviction());
        assertTrue(image.producers(FIRST).byId().size() > 16_000);
        for (int id = 0; id < 20_000; id++) {
            assertFalse(plan(batch(id, 0, 0, NOW + id), NOW) instanceof Plan.Append);
        }
        assertEquals(Reason.UNKNOWN_PRODUCER, refused(batch(0, 0, 0)));
        assertEquals(new Plan.Duplicate(19_999, 20_000), plan(batch(19_999, 0, 0), NOW));
        write(batch(0, 1, 0), NOW);
        write(batch(20_000, 0, 0), NOW);
    }

    private void evictAll() {
        apply(new DataCommand.EvictProducers(Long.MAX_VALUE, Long.MAX_VALUE, false));
        image = reloaded();
        assertEquals(0, image.producers(FIRST).byId().size());
    }

    @Test
    void anEvictedProducerContinuesWithALaterTimestampOrAHigherSequenceNumber() {
        // Given
        write(batch(1, 0, 0), NOW);
        write(batch(2, 0, 7), NOW);

        // When
        evictAll();

        // Then
        assertEquals(Reason.UNKNOWN_PRODUCER, refused(batch(1, 0, 1, NOW)));
        write(batch(1, 0, 1, NOW + 1), NOW);
        write(batch(2, 0, 8, 0), NOW);
        assertEquals(new Plan.Duplicate(2, 3), plan(batch(1, 0, 1, NOW + 1), NOW));
        // As out of order, a client would resend it with a new epoch.
        assertEquals(Reason.UNKNOWN_PRODUCER, refused(batch(1, 0, 0)));
    }

    @Test
    void aRetryWithANewTimestampIsRefusedWithinTheWindow() {
        // Given
        write(rebuilt(1, 0, NOW), NOW);
        write(rebuilt(2, 7, NOW), NOW);
        long windowEnd = NOW + EvictedProducers.RETRY_WINDOW_MS;

        // When
        evictAll();

        // Then
        assertEquals(Reason.UNKNOWN_PRODUCER, refused(rebuilt(1, 0, windowEnd)));
        assertEquals(Reason.UNKNOWN_PRODUCER, refused(rebuilt(1, 0, Long.MIN_VALUE)));
        write(rebuilt(1, 1, windowEnd + 1), NOW);
        write(rebuilt(2, 8, NOW + 1), NOW);
    }

    @Test
    void noRetryIsAppendedWhateverTheTimestampsEpochsAndSequenceNumbers() {
        var random = new Random(7);
        for (int round = 0; round < 200; round++) {
            // Given batches whose timestamps go back and forth, and whose sequence numbers may wrap around
            image = image.with(FIRST, PartitionState.EMPTY);
            var written = new ArrayList<BatchHeader>();
            for (int id = 0; id < 3; id++) {
                int epoch = random.nextInt(2);
                int sequence = Sequences.plus(Integer.MAX_VALUE - 30, random.nextInt(60));
                for (int n = random.nextInt(25); n >= 0; n--) {
                    written.add(batch(id, epoch, sequence, NOW + random.nextInt(-100_000, 100_000)));
                    write(written.getLast(), NOW);
                    sequence = Sequences.next(sequence);
                }
            }

            // When
            evictAll();

            // Then
            written.forEach(batch -> assertEquals(Reason.UNKNOWN_PRODUCER, refused(batch)));
        }
    }

    @ParameterizedTest
    @CsvSource({"10, -60000, true", "10, 60000, true", "900, -60000, false"})
    void producersWithTimestampsOfTheirOwnAreKeptUnlessTheyAreTheMajority(int own, long aheadMs, boolean kept) {
        // Given
        for (int id = 0; id < 1000; id++) {
            write(batch(id, 0, 0, NOW + id + (id < own ? aheadMs : 0)), NOW + id);
        }
        var memory = memory(image.producerBytes() * 100 / 70);

        // When
        apply(memory.eviction().orElseThrow());

        // Then
        assertEquals(Optional.empty(), memory.eviction());
        assertEquals(kept, image.producers(FIRST).byId().containsKey(0L));
        assertFalse(image.producers(FIRST).byId().containsKey(10L));
    }

    @Test
    void anEvictionIsForgottenWhenTheProducersWouldHaveExpired() {
        // Given
        write(batch(1, 0, 0), NOW);
        apply(new DataCommand.EvictProducers(NOW + 1, NOW + 1, true));

        // When
        apply(new DataCommand.ForgetProducers(NOW + 1));

        // Then
        assertEquals(Producers.NONE, image.producers(FIRST));
    }

    @Test
    void openTransactionsAndHighEpochsAreNotEvicted() {
        // Given
        write(new BatchHeader(0, 70, false, true, 0, 1, (short) 0, 0, NOW, false), NOW);
        write(new BatchHeader(0, 70, false, true, 0, 2, (short) 900, 0, NOW, false), NOW);
        write(new BatchHeader(0, 70, true, true, 0, 2, (short) 900, -1, NOW, false), NOW);
        write(batch(3, Short.MAX_VALUE, 0), NOW);

        // When
        apply(new DataCommand.EvictProducers(NOW + 1, NOW + 1, true));

        // Then
        assertEquals(Set.of(1L, 3L), image.producers(FIRST).byId().keySet());
        assertNull(image.producers(FIRST).evicted());
    }

    @Test
    void onlyPartitionsWithManyProducersRefuseNewOnesIfNoneCanBeEvicted() {
        // Given
        for (int id = 0; id < 200; id++) {
            write(batch(id, 100, 0), NOW);
        }
        var memory = memory(1000);

        // Then
        assertEquals(Optional.empty(), memory.eviction());
        assertEquals(
                Reason.POLICY_VIOLATION,
                memory.refusal(image, FIRST, records(200)).orElseThrow().reason());
        assertEquals(Optional.empty(), memory.refusal(image, FIRST, records(199)));
        assertEquals(Optional.empty(), memory.refusal(image, TOPIC.partition(1), records(200)));
    }

    private static ByteBuffer records(long id) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]))
                .buffer();
    }
}
