package io.takhin.cli.record.batch;

import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.Slice;
import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Builds record batches in Kafka's format 2. Reusable. Used by one thread at a time. */
public final class BatchBuilder {

    /** Overhead of a batch. */
    public static final int HEADER_BYTES = BatchFormat.RECORDS;

    private static final int BYTES_FIRST = 1 << 14;
    private static final int VARINT_BYTES_MAX = 5;
    private static final int VARLONG_BYTES_MAX = 10;

    private final CRC32C crc = new CRC32C();
    private byte[] batch = new byte[BYTES_FIRST];
    private int size = BatchFormat.RECORDS;
    private int count;
    private long baseTimestampMs;
    private long maxTimestampMs;

    /**
     * Identifies a batch, so that the log can drop duplicates (KIP-98).
     *
     * @param baseSequence sequence of the first record in the partition
     */
    public record Stamp(long producerId, int producerEpoch, int baseSequence) {}

    /** Number of records. */
    public int count() {
        return count;
    }

    /** Uncompressed size in bytes. */
    public int size() {
        return size;
    }

    /** Upper bound of the size of a record in the batch, in bytes. */
    public static long sizeOf(MutableRecord record) {
        long bytes = 1 + 4L * VARINT_BYTES_MAX + VARLONG_BYTES_MAX + VARINT_BYTES_MAX;
        bytes += record.key().size() + (long) record.value().size();
        for (int i = 0; i < record.headerCount(); i++) {
            bytes += 2L * VARINT_BYTES_MAX
                    + record.headerName(i).size()
                    + record.headerValue(i).size();
        }
        return bytes;
    }

    /** Adds a record whose size the caller has checked. */
    public void append(MutableRecord record, long timestampMs) {
        ensure((int) sizeOf(record));
        if (count == 0) {
            baseTimestampMs = timestampMs;
            maxTimestampMs = timestampMs;
        }
        maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
        long timestampDelta = timestampMs - baseTimestampMs;
        int at = Varints.put(bodySize(record, timestampDelta), batch, size);
        batch[at++] = 0;
        at = Varints.put(timestampDelta, batch, at);
        at = Varints.put(count, batch, at);
        at = put(record.key(), at);
        at = put(record.value(), at);
        at = Varints.put(record.headerCount(), batch, at);
        for (int i = 0; i < record.headerCount(); i++) {
            at = put(record.headerName(i), at);
            at = put(record.headerValue(i), at);
        }
        size = at;
        count++;
    }

    /** Returns the batch and resets the builder. A batch that would grow by compression stays uncompressed. */
    public byte[] finish(Codec codec, Stamp stamp) {
        var finished = codec == Codec.NONE ? Arrays.copyOf(batch, size) : compressed(codec);
        boolean isCompressed = codec != Codec.NONE && finished.length < size;
        if (!isCompressed && codec != Codec.NONE) {
            finished = Arrays.copyOf(batch, size);
        }
        var header = ByteBuffer.wrap(finished);
        header.putLong(0, 0);
        header.putInt(BatchFormat.LENGTH, finished.length - BatchFormat.PREFIX);
        header.putInt(BatchFormat.LEADER_EPOCH, -1);
        finished[BatchFormat.MAGIC] = BatchFormat.MAGIC_VALUE;
        header.putShort(BatchFormat.ATTRIBUTES, (short) (isCompressed ? codec.id() : 0));
        header.putInt(BatchFormat.LAST_OFFSET_DELTA, count - 1);
        header.putLong(BatchFormat.BASE_TIMESTAMP, baseTimestampMs);
        header.putLong(BatchFormat.MAX_TIMESTAMP, maxTimestampMs);
        header.putLong(BatchFormat.PRODUCER_ID, stamp.producerId());
        header.putShort(BatchFormat.PRODUCER_EPOCH, (short) stamp.producerEpoch());
        header.putInt(BatchFormat.BASE_SEQUENCE, stamp.baseSequence());
        header.putInt(BatchFormat.COUNT, count);
        crc.reset();
        crc.update(finished, BatchFormat.ATTRIBUTES, finished.length - BatchFormat.ATTRIBUTES);
        header.putInt(BatchFormat.CRC, (int) crc.getValue());
        size = BatchFormat.RECORDS;
        count = 0;
        return finished;
    }

    private byte[] compressed(Codec codec) {
        try {
            var records = codec.compress(batch, BatchFormat.RECORDS, size - BatchFormat.RECORDS);
            var finished = new byte[BatchFormat.RECORDS + records.length];
            System.arraycopy(records, 0, finished, BatchFormat.RECORDS, records.length);
            return finished;
        } catch (IOException e) {
            throw new IllegalStateException("compression in memory failed", e);
        }
    }

    private int bodySize(MutableRecord record, long timestampDelta) {
        int bytes = 1 + Varints.size(timestampDelta) + Varints.size(count);
        bytes += sizeOf(record.key()) + sizeOf(record.value()) + Varints.size(record.headerCount());
        for (int i = 0; i < record.headerCount(); i++) {
            bytes += sizeOf(record.headerName(i)) + sizeOf(record.headerValue(i));
        }
        return bytes;
    }

    private static int sizeOf(Slice slice) {
        return Varints.size(slice.length()) + slice.size();
    }

    private int put(Slice slice, int start) {
        int at = Varints.put(slice.length(), batch, start);
        System.arraycopy(slice.array(), slice.offset(), batch, at, slice.size());
        return at + slice.size();
    }

    private void ensure(int more) {
        if (batch.length - size < more) {
            batch = Arrays.copyOf(batch, Math.max(size + more, batch.length * 2));
        }
    }
}
