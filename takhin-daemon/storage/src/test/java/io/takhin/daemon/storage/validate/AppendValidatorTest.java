package io.takhin.daemon.storage.validate;

import static io.takhin.daemon.storage.TestStore.recordsOf;
import static io.takhin.daemon.storage.TestStore.sign;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AppendValidatorTest {

    private final AppendValidator validator = new AppendValidator(32 << 20, MemoryBudget.ofProcess(false), Time.SYSTEM);

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void passesABatchOnAsItCame(CompressionType type) {
        // Given
        var batch = batch(type);

        // When
        var outcome = validate(batch);

        // Then
        assertEquals(Outcome.done(new Validated(batch, AppendOrigin.CLIENT, -1)), outcome);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void passesOnABatchThatIsOutsideTheHeap(CompressionType type) {
        // Given
        var batch = batch(type);
        var outside = ByteBuffer.allocateDirect(batch.remaining())
                .put(batch.duplicate())
                .flip();

        // When
        var outcome = validate(outside);

        // Then
        assertEquals(Outcome.done(new Validated(batch, AppendOrigin.CLIENT, -1)), outcome);
    }

    /** The checksum covers the header and the compressed bytes. Only their contents show whether they match. */
    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void refusesABatchWithOtherRecordsThanItsHeaderSays(CompressionType type) {
        // Given
        var batch = batch(type);
        batch.putInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET, 2).putInt(BatchFormat.LAST_OFFSET_DELTA, 1);
        sign(batch);

        // When
        var outcome = validate(batch);

        // Then
        var rejected = assertInstanceOf(Outcome.Rejected.class, outcome);
        assertEquals(Reason.INVALID_RECORD, rejected.rejection().reason());
    }

    @Test
    void refusesMoreRecordsThanFitIntoMemory() {
        // Given: a few KB of identical records, each of which becomes an object
        var many = new String[400_000];
        Arrays.fill(many, "");
        var batch = MemoryRecords.withRecords(
                        Compression.of(CompressionType.ZSTD).build(), recordsOf(Time.SYSTEM.milliseconds(), many))
                .buffer();

        // When
        var outcome = validate(batch);

        // Then
        var rejected = assertInstanceOf(Outcome.Rejected.class, outcome);
        assertEquals(Reason.RECORD_TOO_LARGE, rejected.rejection().reason());
    }

    private Outcome<Validated> validate(ByteBuffer batch) {
        return validator.validate(
                new TopicPartition("t", 0), new LogConfig(Map.of()), batch.duplicate(), AppendOrigin.CLIENT);
    }

    private static ByteBuffer batch(CompressionType type) {
        return MemoryRecords.withRecords(
                        Compression.of(type).build(), recordsOf(Time.SYSTEM.milliseconds(), "a", "b", "c"))
                .buffer();
    }
}
