package io.takhin.raft.snapshot;

import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A group's state at one index, in the format of files and requests. Big-endian:
 *
 * <pre>
 * u32 "TKC1" | u32 CRC-32C of all that follows | i64 term | i64 index | i32 length | body
 * </pre>
 *
 * @param at the last entry in it
 * @param body the state in the group's own format
 */
public record Snapshot(LogPosition at, byte[] body) {

    private static final int MAGIC = 0x544B4331;

    /** Size of the serialized form without the body, in bytes. */
    public static final int HEADER_BYTES = 4 + 4 + 8 + 8 + 4;

    /** Serializes the snapshot. */
    public byte[] toBytes() {
        var bytes = ByteBuffer.allocate(HEADER_BYTES + body.length)
                .putInt(MAGIC)
                .putInt(0)
                .putLong(at.term())
                .putLong(at.index())
                .putInt(body.length)
                .put(body);
        return bytes.putInt(4, crc(bytes.array())).array();
    }

    /**
     * Parses a snapshot.
     *
     * @throws IOException if the bytes are damaged or not a snapshot
     */
    public static Snapshot read(byte[] bytes) throws IOException {
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != MAGIC || in.getInt() != crc(bytes)) {
            throw new IOException("not a snapshot, or damaged");
        }
        var at = new LogPosition(in.getLong(), in.getLong());
        var body = new byte[in.getInt()];
        if (body.length != in.remaining()) {
            throw new IOException("a snapshot's body has " + in.remaining() + " bytes, not " + body.length);
        }
        in.get(body);
        return new Snapshot(at, body);
    }

    /** The size of the serialized form that begins with these bytes, which include the header; not validated. */
    public static long sizeOf(byte[] start) {
        return (long) HEADER_BYTES + ByteBuffer.wrap(start).getInt(HEADER_BYTES - 4);
    }

    /** The checksum of its body, never 0. */
    public long checksum() {
        var crc = new CRC32C();
        crc.update(body);
        return 1 + crc.getValue();
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 8, bytes.length - 8);
        return (int) crc.getValue();
    }
}
