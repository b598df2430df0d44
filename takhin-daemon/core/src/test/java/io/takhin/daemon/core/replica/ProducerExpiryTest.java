package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Producers.Plan;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The memory of producers, and what happens to them when it is used up. */
class ProducerExpiryTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long IDLE_MS = 15 * 60_000;
    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", Collections.nCopies(500, 0), 1, new TreeMap<>(), 5, null);
    private static final PartitionId FIRST = TOPIC.partition(0);

    private DataGroupImage image =
            DataGroupImage.empty(0).at(FeatureLevel.NEWEST).with(TOPIC, 1);

    private static BatchHeader batch(long id, int epoch, int sequence) {
        return new BatchHeader(0, 70, false, false, 0, id, (short) epoch, sequence);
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

    private void apply(DataCommand command) {
        var applied = DataMachine.apply(image, 1, 1, StoredForms.entry(command));
        assertNull(applied.fault());
        image = applied.image();
    }

    /** Writes the first batch of 200 producers, and returns a memory that they fill. */
    private ProducerMemory fill(long nowMs) {
        for (int id = 0; id < 200; id++) {
            write(batch(id, 0, 0), nowMs);
        }
        return memory(image.producerBytes());
    }

    private ProducerMemory memory(long bytesMax) {
        return new ProducerMemory(new StateLimit("producer-state", bytesMax), () -> List.of(image), () -> 0);
    }

    private DataGroupImage reloaded() {
        return StoredForms.reloaded(image);
    }

    /** The figures of docs/reference/limits.md. All partitions share one table here, but each of them counts. */
    @ParameterizedTest
    @CsvSource({"128, 1, 25000", "128, 16, 7000", "384, 1, 75000", "384, 16, 21000"})
    void shortLivedProducersAreNeverDelayedAtTheDocumentedRate(long heapMib, int batches, int perMinute) {
        // Given partitions with a billion records, and ids after many years. The JVM reports less heap than -Xmx.
        var limit = new StateLimit(
                "producer-state",
                new MemoryBudget((heapMib << 20) / 100 * 96, false).bytes(MemoryShare.PRODUCER_STATE));
        var memory = new ProducerMemory(limit, () -> List.of(image), () -> 0);
        image = image.with(FIRST, new PartitionState(0, 1_000_000_000L, Producers.NONE));
        int perPartition = perMinute / TOPIC.partitionCount();
        long id = 900_000_000L;

        for (int minute = 0; minute < 25; minute++) {
            // When
            for (int n = 0; n < perPartition; n++) {
                id += TOPIC.partitionCount();
                for (int sequence = 0; sequence < batches; sequence++) {
                    write(batch(id, 0, sequence), NOW + minute * 60_000L + n * 60_000L / perPartition);
                    // Other producers write in between.
                    var state = image.partition(FIRST);
                    image = image.with(FIRST, new PartitionState(0, state.endOffset() + 1000, state.producers()));
                }
            }
            var state = image.partition(FIRST);
            TOPIC.partitions().forEach(partition -> image = image.with(partition, state));

            // Then
            assertEquals(Optional.empty(), limit.warning());
            assertEquals(Optional.empty(), memory.refusal(image, FIRST, records(id + 1)));
            var relief = memory.relief(NOW + (minute + 1) * 60_000L);
            image = image.without(TOPIC.id()).with(TOPIC, 1).with(FIRST, state);
            relief.forEach(this::apply);
        }
        assertTrue(image.producers(FIRST).byId().size() >= 15 * perPartition);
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
                    List.of(ProducerState.Transaction.values()).get(n % 3));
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
    void underMemoryPressureAProducerIsForgottenOnlyAfterFifteenMinutes() {
        // Given
        var memory = fill(NOW);

        // When
        var early = memory.relief(NOW + IDLE_MS);
        memory.relief(NOW + IDLE_MS + 1).forEach(this::apply);

        // Then
        assertEquals(List.of(), early);
        assertEquals(Producers.NONE, image.producers(FIRST));
        write(batch(0, 0, 7), NOW);
    }

    @Test
    void onlyTheLongestIdleAreForgotten() {
        // Given
        for (int id = 0; id < 10_000; id++) {
            write(batch(id, 0, 0), NOW + id);
        }
        var memory = memory(image.producerBytes() * 9 / 8 * 100 / 70);

        // When
        memory.relief(NOW + 2 * IDLE_MS).forEach(this::apply);

        // Then
        assertEquals(image, reloaded());
        assertEquals(List.of(), memory.relief(NOW + 2 * IDLE_MS));
        assertFalse(image.producers(FIRST).byId().containsKey(1000L));
        assertEquals(new Plan.Duplicate(2000, 2001), plan(batch(2000, 0, 0), NOW));
    }

    @ParameterizedTest
    @CsvSource({"55, 11", "1, 15"})
    void inAFullMemoryProducersKeepFewerOffsets(long bytesMax, int firstKept) {
        // Given
        for (int sequence = 0; sequence < 16; sequence++) {
            write(batch(1, 0, sequence), NOW);
        }

        // When
        memory(bytesMax).relief(NOW).forEach(this::apply);

        // Then
        assertEquals(List.of(), memory(bytesMax).relief(NOW));
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(batch(1, 0, firstKept - 1)));
        assertEquals(new Plan.Duplicate(firstKept, firstKept + 1), plan(batch(1, 0, firstKept), NOW));
    }

    @Test
    void aLeaderWhoseClockWasAheadDoesNotFillTheMemoryPermanently() {
        // Given
        var memory = fill(2 * NOW);

        // When
        memory.relief(NOW).forEach(this::apply);
        memory.relief(NOW + 2 * IDLE_MS + 1).forEach(this::apply);

        // Then
        assertEquals(Producers.NONE, image.producers(FIRST));
    }

    @Test
    void aLeaderWithRoomFreesMemoryForAFullFollowerAfterFifteenMinutes() {
        // Given
        var follower = fill(NOW);
        var leader = new ProducerMemory(new StateLimit("producer-state", 1L << 30), () -> List.of(image), () -> 0);
        var alone = leader.relief(image, 2 * NOW);

        // When
        leader.followersUse(Map.of(image.group(), follower.usedPercent()));
        var early = leader.relief(image, NOW + IDLE_MS);
        leader.relief(image, NOW + IDLE_MS + 1).forEach(this::apply);

        // Then
        assertEquals(List.of(), alone);
        assertEquals(List.of(), early);
        assertEquals(Producers.NONE, image.producers(FIRST));
    }

    @Test
    void aProducerIsRememberedUntilTheMarkerOfItsTransaction() {
        // Given one in doubt, one with a batch outside of its open transaction, and one with a marker
        write(new BatchHeader(0, 70, false, true, 0, 1, (short) 0, 0), NOW);
        image = image.with(
                FIRST, image.partition(FIRST).with(image.producers(FIRST).inDoubt()));
        write(new BatchHeader(0, 70, false, true, 0, 2, (short) 0, 0), NOW);
        write(batch(2, 0, 1), NOW);
        write(new BatchHeader(0, 70, false, true, 0, 3, (short) 0, 0), NOW);
        write(new BatchHeader(0, 70, true, true, 0, 3, (short) 0, -1), NOW);

        // When
        apply(new DataCommand.ForgetProducers(Long.MAX_VALUE));

        // Then
        assertEquals(Set.of(1L, 2L), image.producers(FIRST).byId().keySet());
    }

    @Test
    void onlyPartitionsWithManyProducersDelayNewOnes() {
        // When
        var memory = fill(NOW);

        // Then
        assertEquals(
                Reason.TOO_MANY_PRODUCERS,
                memory.refusal(image, FIRST, records(200)).orElseThrow().reason());
        assertEquals(Optional.empty(), memory.refusal(image, FIRST, records(199)));
        assertEquals(Optional.empty(), memory.refusal(image, TOPIC.partition(1), records(200)));
    }

    @Test
    void aRebuildKeepsOpenTransactionsAndTheProducersThatWroteLast() {
        // Given
        var rebuild = new ProducerRebuild(10_000, NOW);
        rebuild.add(TOPIC.partition(2), batch(7, 0, 0), 0);
        rebuild.add(TOPIC.partition(2), batch(MirroredBatches.producerId(8, false), 0, 0), 1);
        rebuild.add(FIRST, new BatchHeader(0, 70, false, true, 0, 9000, (short) 0, 0), 0);

        // When
        for (int n = 1; n <= 5000; n++) {
            rebuild.add(TOPIC.partition(n % 2), batch(5000 - n, 0, 0), n);
        }

        // Then
        var result = rebuild.result();
        result.forEach((id, all) -> image = image.with(id, new PartitionState(0, 5001, all)));
        assertTrue(image.producerBytes() <= 10_000);
        assertEquals(Set.of(7L), image.producers(TOPIC.partition(2)).byId().keySet());
        var first = image.producers(FIRST).byId();
        assertTrue(first.keySet().containsAll(Set.of(0L, 300L, 9000L)));
        assertTrue(first.values().stream().allMatch(state -> state.lastSeenMs() == NOW));
    }

    private static ByteBuffer records(long id) {
        return Records.idempotent(id, 0, 0, "v");
    }
}
