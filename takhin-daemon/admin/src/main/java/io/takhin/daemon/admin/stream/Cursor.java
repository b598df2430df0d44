package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The position of a consume stream in one partition. All state except the queued flag belongs to the stream's thread.
 */
final class Cursor {

    /** Index in the list of ranges. */
    final int index;

    final PartitionId partition;
    final String topic;
    /** The topic and the partition number, for messages. */
    final String name;

    final long endExclusive;

    /** The epoch of the partition's last recovery before the offsets were determined, 0 for none. */
    private final int recoveryEpoch;

    private final AtomicBoolean queued = new AtomicBoolean();
    private long position;

    Cursor(int index, PartitionId partition, ConsumeMessage.Range range, TopicState topic) {
        this(
                index,
                partition,
                range.topic(),
                range.start(),
                Objects.requireNonNullElse(range.end(), Long.MAX_VALUE),
                Objects.requireNonNullElse(
                        range.recoveryEpoch(),
                        topic.generation(range.partition()).lastRecovery().orElse(0)));
    }

    private Cursor(int index, PartitionId partition, String topic, long start, long end, int recoveryEpoch) {
        this.recoveryEpoch = recoveryEpoch;
        this.index = index;
        this.partition = partition;
        this.topic = topic;
        this.name = topic + "-" + partition.partition();
        this.position = start;
        this.endExclusive = end;
    }

    /** A new cursor for other offsets of the same partition. */
    Cursor between(long start, long end) {
        return new Cursor(index, partition, topic, start, end, recoveryEpoch);
    }

    /**
     * Throws if the partition was recovered meanwhile: offsets before the position may then belong to records that were
     * not read.
     */
    void requireNotRecovered(MetadataImage metadata) {
        if (metadata.generation(partition).recoveryAfter(recoveryEpoch).isPresent()) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            name + " was recovered, so offsets before " + position + " may have other records now")
                    .withHint("read it again, from the offset that takhin recover has shown");
        }
    }

    /** Whether an offset is still to be read. */
    boolean awaits(long offset) {
        return offset >= position && offset < endExclusive;
    }

    /** Describes an unreadable batch at the cursor for the reply. Rethrows the failure unless its code is BAD_DATA. */
    RecordRead.Unreadable unreadable(BatchRecords batch, TakhinException failure) {
        if (failure.error().code() != ErrorCode.BAD_DATA) {
            throw failure;
        }
        return new RecordRead.Unreadable(
                partition.partition(),
                Math.max(batch.baseOffset(), position),
                failure.error().message());
    }

    long position() {
        return position;
    }

    /** Advances the position; never moves it backwards. */
    void advance(long offset) {
        position = Math.max(position, offset);
    }

    boolean done() {
        return position >= endExclusive;
    }

    /** Marks the cursor as queued; false if it already was. Thread-safe. */
    boolean enqueue() {
        return queued.compareAndSet(false, true);
    }

    /** Clears the queued mark. */
    void dequeued() {
        queued.set(false);
    }
}
