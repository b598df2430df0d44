package org.apache.ratis.server.raftlog.segmented;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The format of an entry in a Raft log file:
 *
 * <pre>
 * [length n, varint] [LogEntryProto, n bytes: term, index, ...] [CRC-32C of both, XOR mask, 4 bytes]
 * </pre>
 *
 * <p>Methods read from the buffer's position and leave the position unchanged. The mask comes from the
 * {@link SegmentHeader}.
 */
@NullMarked
final class EntryFrame {

    /** Number of bytes that are sure to include an entry's length, term and index. */
    static final int PREFIX_BYTES_MAX = 32;

    /** Maximum size of the length field. */
    static final int LENGTH_BYTES_MAX = 5;

    static final int CHECKSUM_BYTES = Integer.BYTES;

    private static final int VARINT_BYTES_MAX = 9;
    private static final byte TERM = 1 << 3;
    private static final byte INDEX = 2 << 3;

    private EntryFrame() {}

    /** Total size of the entry at the buffer's position, in bytes; 0 if the length field is incomplete or invalid. */
    static long bytes(ByteBuffer from) {
        int lengthBytes = varintBytes(from, from.position());
        long length = lengthBytes == 0 ? 0 : varint(from, from.position(), lengthBytes);
        return length == 0 ? 0 : lengthBytes + length + CHECKSUM_BYTES;
    }

    /**
     * The mask that the stored checksum of an entry of {@code bytes} bytes implies. It equals the expected mask if the
     * entry is intact. The buffer must contain the whole entry.
     */
    static int mask(ByteBuffer from, int bytes) {
        int end = from.position() + bytes - CHECKSUM_BYTES;
        var checksum = new CRC32C();
        checksum.update(from.slice(from.position(), end - from.position()));
        return from.getInt(end) ^ (int) checksum.getValue();
    }

    /**
     * Number of bytes before the next byte that may be the tag of an entry's term, which follows the length field; all
     * remaining bytes if there is none.
     */
    static int bytesBeforeTerm(ByteBuffer from) {
        int at = from.position();
        while (at < from.limit() && from.get(at) != TERM) {
            at++;
        }
        return at - from.position();
    }

    /** The log index of what looks like an entry; -1 if it doesn't. */
    static long index(ByteBuffer from) {
        int at = from.position();
        at += varintBytes(from, at);
        if (at == from.position() || at >= from.limit() || from.get(at) != TERM) {
            return -1;
        }
        int term = at + 1;
        int index = term + varintBytes(from, term) + 1;
        if (index == term + 1 || index > from.limit() || from.get(index - 1) != INDEX) {
            return -1;
        }
        int bytes = varintBytes(from, index);
        return bytes == 0 ? -1 : varint(from, index, bytes);
    }

    /** Size of the varint at a position; 0 if it is incomplete or too long. */
    private static int varintBytes(ByteBuffer from, int at) {
        int end = Math.min(from.limit(), at + VARINT_BYTES_MAX);
        for (int i = at; i < end; i++) {
            if (from.get(i) >= 0) {
                return i + 1 - at;
            }
        }
        return 0;
    }

    private static long varint(ByteBuffer from, int at, int bytes) {
        long varint = 0;
        for (int i = 0; i < bytes; i++) {
            varint |= (from.get(at + i) & 0x7FL) << (7 * i);
        }
        return varint;
    }
}
