package io.takhin.daemon.storage.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.KafkaReplicaStore;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;

/** The partition log of a replica. */
public final class KafkaReplicaLog extends KafkaPartitionLog implements ReplicaLog {

    private final AppendValidator validator;

    /** The topic's configs including retention, which {@link KafkaReplicaStore} disables in the log itself. */
    private final Supplier<LogConfig> requestedConfig;

    public KafkaReplicaLog(
            PartitionId id,
            LogOpener.Opened opened,
            Checkpoints checkpoints,
            AppendValidator validator,
            Supplier<LogConfig> requestedConfig) {
        super(id, opened, checkpoints);
        this.validator = validator;
        this.requestedConfig = requestedConfig;
    }

    @Override
    public Outcome<Validated> validate(ByteBuffer batches, AppendOrigin origin) {
        return validator.validate(unified().topicPartition(), requestedConfig.get(), batches, origin);
    }

    @Override
    public void appendCommitted(ByteBuffer stamped) throws IOException {
        appendHidden(stamped);
        unified().updateHighWatermark(unified().logEndOffsetMetadata());
    }

    @Override
    public void appendHidden(ByteBuffer stamped) throws IOException {
        if (changes().isDeleted()) {
            throw new IOException("the log of partition " + id() + " was deleted");
        }
        try {
            for (int at = stamped.position(); at < stamped.limit(); ) {
                int size = (int) BatchFormat.sizeAt(stamped, at);
                if (stamped.getLong(at) > endOffset()) {
                    allowGaps();
                }
                append(MemoryRecords.readableRecords(stamped.slice(at, size)));
                at += size;
            }
        } catch (KafkaException e) {
            throw failed("append at offset " + endOffset(), e);
        }
    }

    @Override
    public void trimTo(long startOffset) throws IOException {
        if (startOffset <= startOffset() && !isActiveSegmentTrimmed()) {
            return;
        }
        try {
            changes().withMaintenanceLock(() -> {
                unified().maybeIncrementLogStartOffset(startOffset, LogStartOffsetIncrementReason.ClientRecordDeletion);
                if (isActiveSegmentTrimmed()) {
                    // Kafka never deletes the active segment, so the records of an idle partition would stay on disk.
                    changes().withWriteLock(this::roll);
                }
                // Retention is disabled in the log, so this deletes only segments before the start offset.
                unified().deleteOldSegments();
                verifier().segmentsDeleted();
            });
        } catch (KafkaException e) {
            throw failed("trim to offset " + startOffset, e);
        }
    }

    private void roll() {
        try {
            unified().roll();
        } catch (IOException e) {
            throw new KafkaStorageException(e);
        }
    }

    private boolean isActiveSegmentTrimmed() {
        return startOffset() == endOffset() && unified().activeSegment().baseOffset() < endOffset();
    }

    @Override
    public void revertTo(long endOffset) throws IOException {
        try {
            if (endOffset < unified().logStartOffset()) {
                changes().truncate(0, () -> unified().truncateFullyAndStartAt(endOffset, Optional.empty()));
            } else if (endOffset < unified().logEndOffset()) {
                // Kafka reads the segment here to find the position.
                verifier().check(endOffset, -1, 1);
                changes().truncate(endOffset, () -> unified().truncateTo(endOffset));
                padTo(endOffset);
            }
            unified().updateHighWatermark(unified().logEndOffsetMetadata());
        } catch (KafkaException e) {
            throw failed("truncation to offset " + endOffset, e);
        }
    }

    /**
     * Makes the file end at an offset. Compaction may have removed the records just before it; then an empty batch
     * marks the end.
     */
    private void padTo(long endOffset) throws IOException {
        long written = unified().activeSegment().readNextOffset();
        if (written < endOffset && !verifier().gapless()) {
            changes().truncate(written, () -> unified().truncateTo(written));
            append(emptyBatch(endOffset - 1));
        }
    }

    @Override
    public void skipTo(long offset) throws IOException {
        if (offset <= endOffset()) {
            return;
        }
        try {
            allowGaps();
            append(emptyBatch(offset - 1));
            unified().updateHighWatermark(unified().logEndOffsetMetadata());
        } catch (KafkaException e) {
            throw failed("advance to offset " + offset, e);
        }
    }

    /** A batch without records, as compaction writes them. */
    private MemoryRecords emptyBatch(long offset) {
        var batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                unified().latestEpoch().orElse(0),
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(batch.flip());
    }

    private void allowGaps() throws IOException {
        if (verifier().gapless()) {
            PartitionDirectory.markCompacted(unified().dir().toPath());
            verifier().allowGaps();
        }
    }

    private void append(MemoryRecords records) {
        // Accept any leader epoch: the records are committed.
        changes().withWriteLock(() -> {
            IndexSizing.prepare(unified());
            var config = unified().config();
            if (records.sizeInBytes() > config.segmentSize()) {
                appendToLargerSegment(records, config);
            } else {
                unified().appendAsFollower(records, Integer.MAX_VALUE);
            }
            writeback().appended();
        });
    }

    /**
     * Appends a batch that is larger than segment.bytes, which was changed after the leader accepted the batch. Kafka
     * would refuse it, and this replica would differ from others. The batch gets a segment of its own.
     */
    private void appendToLargerSegment(MemoryRecords records, LogConfig config) {
        var larger = new HashMap<>(config.originals());
        larger.put(LogConfig.INTERNAL_SEGMENT_BYTES_CONFIG, records.sizeInBytes());
        unified().updateConfig(new LogConfig(larger));
        try {
            unified().appendAsFollower(records, Integer.MAX_VALUE);
        } finally {
            unified().updateConfig(config);
        }
    }

    @Override
    public void resetTo(long offset) throws IOException {
        try {
            changes().truncate(0, () -> unified().truncateFullyAndStartAt(offset, Optional.empty()));
        } catch (KafkaException e) {
            throw failed("start at offset " + offset, e);
        }
    }

    @Override
    public long retentionPoint(long nowMs) {
        return ReplicaRetention.startOffset(unified(), verifier(), requestedConfig.get(), nowMs);
    }

    @Override
    public boolean mayHaveGaps() {
        return !verifier().gapless() || unified().config().compact;
    }

    @Override
    public boolean isCompacted() {
        return unified().config().compact;
    }

    @Override
    public long deleteRetentionMs() {
        return requestedConfig.get().deleteRetentionMs;
    }
}
