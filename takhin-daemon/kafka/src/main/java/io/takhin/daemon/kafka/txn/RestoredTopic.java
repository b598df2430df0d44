package io.takhin.daemon.kafka.txn;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.MirroredBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Turns a saved topic into appends that keep its offsets, with the markers that a restore of the cluster would add.
 * Callers first pass all batches to {@link #survey}, and then pass the topic's batches to {@link #copy}. Used by one
 * thread.
 */
public final class RestoredTopic {

    private static final int APPEND_BYTES = 4 << 20;

    /** Appends to a partition, and returns when that is done. */
    @FunctionalInterface
    public interface Target {
        /**
         * Appends {@code content}, which is a serialized {@link MirroredBatches}.
         *
         * @param confirmation an append without records that the partition accepts only if it already contains
         *     {@code content}
         */
        void append(int partition, ByteBuffer content, ByteBuffer confirmation) throws IOException;
    }

    private final TopicDefinition topic;
    private final Function<PartitionId, StoredPartition> offsets;
    private final RestoredTransactions transactions = new RestoredTransactions();
    private final Map<Integer, Long> ends = new HashMap<>();
    private long records;

    /**
     * Creates the converter. {@code offsets} must return the start and end offsets of each partition by the time
     * {@link #finish} is called.
     */
    public RestoredTopic(TopicDefinition topic, Function<PartitionId, StoredPartition> offsets) {
        this.topic = topic;
        this.offsets = offsets;
    }

    /** Reads the next batches of the topic or of {@code __transaction_state}. */
    public void survey(BackupInput.Batches read) {
        transactions.add(read.topic(), read.partition().partition(), read.batches());
    }

    /** Appends the next batches of the topic. */
    public void copy(BackupInput.Batches read, Target target) throws IOException {
        int partition = read.partition().partition();
        var batches = read.batches();
        int from = batches.position();
        for (var header : BatchHeader.readAll(batches)) {
            int next = header.position() + header.sizeBytes();
            if (!header.control()) {
                // The partition may have been trimmed to an offset inside a batch.
                long visible = BatchFormat.endOffsetAt(batches, header.position()) - read.start();
                records += Math.min(batches.getInt(header.position() + BatchFormat.COUNT), visible);
            }
            if (next == batches.limit() || next - from + BatchFormat.sizeAt(batches, next) > APPEND_BYTES) {
                append(partition, read.start(), batches.slice(from, next - from), target);
                from = next;
            }
        }
    }

    /**
     * Makes each partition end where it did, and ends its open transactions. Returns the number of records, aborted
     * ones included.
     */
    public long finish(Target target, long nowMs) throws IOException {
        for (var id : RestorePoint.partitionsOf(topic).toList()) {
            var stored = offsets.apply(id);
            if (end(id.partition()) < stored.end()) {
                // The partition is empty, or compaction had removed its last records.
                append(
                        id.partition(),
                        stored.start(),
                        stored.start() == stored.end() ? ByteBuffer.allocate(0) : emptyBatch(stored.end() - 1),
                        target);
            }
        }
        transactions.end(
                (name, partition, marker) -> {
                    if (name.equals(topic.name())) {
                        append(partition, 0, marker.putLong(0, end(partition)), target);
                    }
                },
                nowMs);
        return records;
    }

    private long end(int partition) {
        return ends.getOrDefault(partition, 0L);
    }

    private void append(int partition, long start, ByteBuffer batches, Target target) throws IOException {
        long end = batches.hasRemaining()
                ? BatchFormat.endOffsetAt(
                        batches, BatchHeader.readAll(batches).getLast().position())
                : start;
        target.append(
                partition,
                new MirroredBatches(end(partition), start, 0, false, batches).toBytes(),
                new MirroredBatches(end, start, 0, false, ByteBuffer.allocate(0)).toBytes());
        ends.put(partition, end);
    }

    private static ByteBuffer emptyBatch(long offset) {
        var batch = ByteBuffer.allocate(BatchFormat.RECORDS);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                0,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return batch.flip();
    }
}
