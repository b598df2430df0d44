package io.takhin.raft.snapshot;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A group's state at one index, in the format of files and requests. Big-endian:
 *
 * <pre>
 * u32 "TKC3" | u32 CRC-32C of all that follows | i64 term | i64 index | i32 bytes that follow |
 * i32 number of term starts | (i64 term | i64 index | u32 checksum)... | body
 * </pre>
 *
 * @param at the last entry in it
 * @param termStarts the first entry and the first command of each recent term, by which a replica checks that the
 *     snapshot continues its own log
 * @param body the state in the group's own format
 */
public record Snapshot(LogPosition at, List<EntryChecksum> termStarts, byte[] body) {

    private static final int MAGIC = 0x544B4333;

    private static final int TERM_START_BYTES = 8 + 8 + 4;

    /** Size of the serialized form up to the term starts, in bytes. */
    public static final int HEADER_BYTES = 4 + 4 + 8 + 8 + 4;

    /** A snapshot without earlier terms. */
    public Snapshot(LogPosition at, byte[] body) {
        this(at, List.of(), body);
    }

    /** Serializes the snapshot. */
    public byte[] toBytes() {
        return toBytes(0);
    }

    /** Serializes the snapshot for a file, whose checksum is XORed with the id of its Raft group. */
    byte[] toBytes(int groupId) {
        int size = Integer.BYTES + termStarts.size() * TERM_START_BYTES + body.length;
        var bytes = ByteBuffer.allocate(HEADER_BYTES + size)
                .putInt(MAGIC)
                .putInt(0)
                .putLong(at.term())
                .putLong(at.index())
                .putInt(size)
                .putInt(termStarts.size());
        termStarts.forEach(start ->
                bytes.putLong(start.at().term()).putLong(start.at().index()).putInt(start.checksum()));
        bytes.put(body);
        return bytes.putInt(4, crc(bytes.array()) ^ groupId).array();
    }

    /**
     * Parses a snapshot.
     *
     * @throws IOException if the bytes are damaged or not a snapshot
     */
    public static Snapshot read(byte[] bytes) throws IOException {
        return read(bytes, 0);
    }

    static Snapshot read(byte[] bytes, int groupId) throws IOException {
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != MAGIC || in.getInt() != (crc(bytes) ^ groupId)) {
            throw new IOException("not a snapshot of this Raft group, or damaged");
        }
        var at = new LogPosition(in.getLong(), in.getLong());
        int count = in.getInt() == in.remaining() && in.remaining() >= Integer.BYTES ? in.getInt() : -1;
        if (count < 0 || count > in.remaining() / TERM_START_BYTES) {
            throw new IOException("the lengths in a snapshot do not match its size");
        }
        var termStarts = Stream.generate(
                        () -> new EntryChecksum(new LogPosition(in.getLong(), in.getLong()), in.getInt()))
                .limit(count)
                .toList();
        return new Snapshot(at, termStarts, Arrays.copyOfRange(bytes, in.position(), bytes.length));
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
