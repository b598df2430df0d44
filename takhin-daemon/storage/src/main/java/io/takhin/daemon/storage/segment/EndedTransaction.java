package io.takhin.daemon.storage.segment;

import java.nio.ByteBuffer;

/**
 * A transaction whose marker is in the log (KIP-98).
 *
 * @param epoch the producer epoch of its records
 * @param stableOffset the last stable offset after its marker; no transaction that ends later has an earlier record
 */
public record EndedTransaction(
        long producerId, short epoch, long firstOffset, long markerOffset, long stableOffset, boolean aborted) {

    /** Size of the stored form. */
    static final int BYTES = 35;

    byte[] toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(producerId)
                .putShort(epoch)
                .putLong(firstOffset)
                .putLong(markerOffset)
                .putLong(stableOffset)
                .put((byte) (aborted ? 1 : 0))
                .array();
    }

    static EndedTransaction read(ByteBuffer in) {
        return new EndedTransaction(
                in.getLong(), in.getShort(), in.getLong(), in.getLong(), in.getLong(), in.get() != 0);
    }
}
