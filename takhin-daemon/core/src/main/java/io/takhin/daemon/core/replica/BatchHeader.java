package io.takhin.daemon.core.replica;

import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of a record batch's header that replicas need, see {@link BatchFormat}.
 *
 * @param position start of the batch in its buffer
 * @param sizeBytes its size, header included
 * @param control whether it contains a transaction marker
 * @param transactional whether it belongs to a transaction
 * @param lastOffsetDelta the last record's offset minus the first's
 * @param producerId the producer, -1 for none
 * @param baseSequence the first record's sequence number, -1 for none
 */
public record BatchHeader(
        int position,
        int sizeBytes,
        boolean control,
        boolean transactional,
        int lastOffsetDelta,
        long producerId,
        short producerEpoch,
        int baseSequence) {

    /**
     * Reads the headers of all batches from the buffer's position to its limit.
     *
     * @throws IllegalArgumentException if the buffer does not contain complete batches
     */
    public static List<BatchHeader> readAll(ByteBuffer batches) {
        var headers = new ArrayList<BatchHeader>(1);
        for (int at = batches.position(); at < batches.limit(); ) {
            var header = read(batches, at);
            headers.add(header);
            at += header.sizeBytes;
        }
        return headers;
    }

    /** The end of the last complete batch in a buffer that may end with an incomplete one. */
    public static int endOfWhole(ByteBuffer batches) {
        int at = batches.position();
        while (batches.limit() - at >= BatchFormat.RECORDS) {
            long size = BatchFormat.sizeAt(batches, at);
            if (size < BatchFormat.RECORDS || size > batches.limit() - at) {
                break;
            }
            at += (int) size;
        }
        return at;
    }

    private static BatchHeader read(ByteBuffer batches, int at) {
        int left = batches.limit() - at;
        long size = left < BatchFormat.RECORDS ? -1 : BatchFormat.sizeAt(batches, at);
        if (size < BatchFormat.RECORDS || size > left) {
            throw new IllegalArgumentException("no complete batch in the " + left + " bytes at " + at);
        }
        return new BatchHeader(
                at,
                (int) size,
                (batches.getShort(at + BatchFormat.ATTRIBUTES) & BatchFormat.CONTROL) != 0,
                (batches.getShort(at + BatchFormat.ATTRIBUTES) & BatchFormat.TRANSACTIONAL) != 0,
                batches.getInt(at + BatchFormat.LAST_OFFSET_DELTA),
                batches.getLong(at + BatchFormat.PRODUCER_ID),
                batches.getShort(at + BatchFormat.PRODUCER_EPOCH),
                batches.getInt(at + BatchFormat.BASE_SEQUENCE));
    }

    /**
     * Whether the batch is valid: format 2, increasing offsets, and a matching checksum. The leader has checked that
     * already, but replicas must agree even if it has not.
     */
    public boolean isValid(ByteBuffer batches) {
        if (batches.get(position + BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE || lastOffsetDelta < 0) {
            return false;
        }
        return BatchFormat.hasValidCrcAt(batches, position);
    }

    /** Whether the batch is from an idempotent producer. */
    public boolean idempotent() {
        return producerId >= 0;
    }

    /** The sequence number of its last record; after the largest int the numbers continue at 0. */
    public int lastSequence() {
        return Sequences.plus(baseSequence, lastOffsetDelta);
    }

    /** Sets the base offset and the leader epoch. */
    public void stamp(ByteBuffer batches, long baseOffset, int leaderEpoch) {
        batches.putLong(position, baseOffset);
        batches.putInt(position + BatchFormat.LEADER_EPOCH, leaderEpoch);
    }
}
