package io.takhin.daemon.storage.segment;

import io.takhin.common.file.Checksums;
import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;

/**
 * The batches of a segment up to a position.
 *
 * <p>The checksum is a chain: for each batch, the CRC-32C of the previous checksum and the batch's header. The header
 * has the CRC of the records, and the fields that this CRC leaves out. So the chain covers every byte, and an append
 * does not read the records again.
 *
 * @param bytes the position after the last batch
 * @param endOffset the offset after its last record
 * @param timestampMsMax the largest timestamp, in ms since the epoch; -1 for none
 */
public record Prefix(long bytes, long endOffset, long timestampMsMax, int checksum) {

    /** Size of the stored form. */
    static final int BYTES = 28;

    static Prefix empty(long baseOffset) {
        return new Prefix(0, baseOffset, -1, 0);
    }

    /** The prefix with one more batch, whose header is at index 0 of the buffer. */
    Prefix plus(ByteBuffer batch) {
        return new Prefix(
                bytes + BatchFormat.sizeAt(batch, 0),
                BatchFormat.endOffsetAt(batch, 0),
                Math.max(timestampMsMax, batch.getLong(BatchFormat.MAX_TIMESTAMP)),
                Checksums.crc32c(
                        ByteBuffer.allocate(Integer.BYTES).putInt(0, checksum), batch.slice(0, BatchFormat.RECORDS)));
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(bytes)
                .putLong(endOffset)
                .putLong(timestampMsMax)
                .putInt(checksum)
                .array();
    }

    static Prefix read(ByteBuffer in) {
        return new Prefix(in.getLong(), in.getLong(), in.getLong(), in.getInt());
    }
}
