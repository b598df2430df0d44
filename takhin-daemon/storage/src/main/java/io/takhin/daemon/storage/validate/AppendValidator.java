package io.takhin.daemon.storage.validate;

import static io.takhin.daemon.core.Rejection.Reason.INVALID_RECORD;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.MirroredBatches;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogValidator;

/** Performs the validation of a leader's append without appending. Shared by all logs. Thread-safe. */
public final class AppendValidator {

    private final ThreadLocal<BufferSupplier> buffers = ThreadLocal.withInitial(BufferSupplier::create);
    private final BatchChecks checks;
    private final Time time;

    public AppendValidator(long decompressedBytesMax, MemoryBudget memory, Time time) {
        this.checks = new BatchChecks(
                decompressedBytesMax,
                Math.min(decompressedBytesMax, DecompressedSize.copiedBytesMax(memory.bytes(MemoryShare.COMPACTION))));
        this.time = time;
    }

    /** See {@link io.takhin.daemon.port.log.ReplicaLog#validate}. */
    public Outcome<Validated> validate(
            TopicPartition partition, LogConfig config, ByteBuffer batches, AppendOrigin origin) {
        if (origin == AppendOrigin.MIRROR) {
            return mirrored(config, batches);
        }
        var problem = checks.problem(batches, config, origin);
        if (problem.isPresent()) {
            return new Outcome.Rejected<>(problem.get());
        }
        long baseOffset = batches.getLong(batches.position());
        var checked = new ArrayList<ByteBuffer>(1);
        long appendTimeMs = -1;
        try {
            for (int at = batches.position(); at < batches.limit(); ) {
                int size = (int) BatchFormat.sizeAt(batches, at);
                if (origin == AppendOrigin.CLIENT && batches.getLong(at) != 0) {
                    return Outcome.reject(
                            INVALID_RECORD, "the base offset of a batch must be 0, not " + batches.getLong(at));
                }
                var result = one(partition, config, batches.slice(at, size), origin);
                checked.add(result.validatedRecords().buffer());
                if (config.messageTimestampType == TimestampType.LOG_APPEND_TIME) {
                    appendTimeMs = result.logAppendTimeMs();
                }
                at += size;
            }
        } catch (RuntimeException e) {
            return new Outcome.Rejected<>(AppendRefusals.of(e).orElseThrow(() -> e));
        }
        var whole = joined(checked);
        if (origin == AppendOrigin.CONDITIONAL) {
            // Kafka's validation has reset the base offset, which is the condition.
            whole.putLong(whole.position(), baseOffset);
        }
        // Recompression may have increased the size.
        return checks.problem(whole, config, origin)
                .<Outcome<Validated>>map(Outcome.Rejected::new)
                .orElse(Outcome.done(new Validated(whole, origin, appendTimeMs)));
    }

    /**
     * Mirrored batches are stored as they are. So the topic's rules for producers don't apply, but every record must be
     * readable, by consumers and by the log itself.
     */
    private Outcome<Validated> mirrored(LogConfig config, ByteBuffer content) {
        try {
            var batches = MirroredBatches.read(content).batches();
            var problem = batches.hasRemaining()
                    ? checks.problem(batches, config, AppendOrigin.MIRROR)
                    : Optional.<Rejection>empty();
            if (problem.isPresent()) {
                return new Outcome.Rejected<>(problem.get());
            }
            MemoryRecords.readableRecords(batches).batches().forEach(this::requireReadable);
            return Outcome.done(new Validated(content, AppendOrigin.MIRROR, -1));
        } catch (RuntimeException e) {
            return Outcome.reject(
                    Rejection.Reason.CORRUPT_BATCH, Objects.requireNonNullElse(e.getMessage(), "a batch is malformed"));
        }
    }

    private void requireReadable(MutableRecordBatch batch) {
        batch.ensureValid();
        if (batch.isTransactional() ? !batch.hasProducerId() || batch.producerEpoch() < 0 : batch.isControlBatch()) {
            throw new IllegalArgumentException(
                    "a batch of a transaction has no producer, or a control batch no transaction");
        }
        long previous = batch.baseOffset() - 1;
        try (var records = batch.isControlBatch()
                ? batch.streamingIterator(buffers.get())
                : batch.skipKeyValueIterator(buffers.get())) {
            while (records.hasNext()) {
                var record = records.next();
                if (record.offset() <= previous || record.offset() > batch.lastOffset()) {
                    throw new IllegalArgumentException("a record has the invalid offset " + record.offset());
                }
                previous = record.offset();
                if (batch.isControlBatch()) {
                    var _ = EndTransactionMarker.deserialize(record);
                }
            }
        }
    }

    private LogValidator.ValidationResult one(
            TopicPartition partition, LogConfig config, ByteBuffer batch, AppendOrigin origin) {
        var records = MemoryRecords.readableRecords(batch);
        var first = records.batches().iterator().next();
        first.ensureValid();
        var source = CompressionType.forId(first.compressionType().id);
        Compression target = BrokerCompressionType.targetCompression(config.compression, source);
        return new LogValidator(
                        records,
                        partition,
                        time,
                        source,
                        target,
                        config.compact,
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        config.messageTimestampType,
                        // Limits that are meant for producers must not stop consumer groups and transactions.
                        origin == AppendOrigin.CLIENT ? config.messageTimestampBeforeMaxMs : Long.MAX_VALUE,
                        origin == AppendOrigin.CLIENT ? config.messageTimestampAfterMaxMs : Long.MAX_VALUE,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        kafkaOrigin(origin),
                        config.maxDecompressedMessageBytes())
                .validateMessagesAndAssignOffsets(PrimitiveRef.ofLong(0), UnmeteredValidation.INSTANCE, buffers.get());
    }

    private static ByteBuffer joined(List<ByteBuffer> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        var whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> whole.put(part.duplicate()));
        return whole.flip();
    }

    private static org.apache.kafka.storage.internals.log.AppendOrigin kafkaOrigin(AppendOrigin origin) {
        return switch (origin) {
            case CLIENT -> org.apache.kafka.storage.internals.log.AppendOrigin.CLIENT;
            case COORDINATOR, CONDITIONAL -> org.apache.kafka.storage.internals.log.AppendOrigin.COORDINATOR;
            case MIRROR -> org.apache.kafka.storage.internals.log.AppendOrigin.REPLICATION;
        };
    }
}
