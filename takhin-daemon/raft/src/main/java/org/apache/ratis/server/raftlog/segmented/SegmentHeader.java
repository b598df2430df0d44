package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.loss.RaftMeta;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The header of a Raft log file, as long as Ratis's own:
 *
 * <pre>
 * [log id, 3 bytes] [state: o = open, c = closed cleanly] [salt, 4 bytes]
 * </pre>
 *
 * <p>The salt distinguishes the file's entries from older ones on the same blocks: the checksum of each entry is XORed
 * with it (docs/adr/0020-raft-log-files.md). For an entry that was written when all earlier entries were synced, it is
 * the salt's complement.
 *
 * @param closed whether the file was closed after everything in it had been synced
 * @param salt random
 * @param logId see {@link RaftMeta#logId}
 */
@NullMarked
record SegmentHeader(boolean closed, int salt, int logId) {

    static final int BYTES = SegmentedRaftLogFormat.getHeaderLength();

    private static final SecureRandom SALTS = new SecureRandom();
    private static final int END = 'E' << 16 | 'n' << 8 | 'd';
    private static final int OPEN = 'o';
    private static final int CLOSED = 'c';

    /** The header of a new file, with an unpredictable salt. */
    static SegmentHeader create(int logId) {
        return new SegmentHeader(false, SALTS.nextInt(), logId);
    }

    /** Parses the header at the buffer's position; empty if it is incomplete or invalid. */
    static Optional<SegmentHeader> read(ByteBuffer from) {
        if (from.remaining() < BYTES) {
            return Optional.empty();
        }
        var bytes = from.slice(from.position(), BYTES);
        int state = bytes.getInt(0) & 0xFF;
        return state == OPEN || state == CLOSED
                ? Optional.of(
                        new SegmentHeader(state == CLOSED, bytes.getInt(Integer.BYTES), bytes.getInt(0) >>> Byte.SIZE))
                : Optional.empty();
    }

    SegmentHeader closed(boolean now) {
        return new SegmentHeader(now, salt, logId);
    }

    ByteBuffer bytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(logId << Byte.SIZE | (closed ? CLOSED : OPEN))
                .putInt(salt)
                .flip();
    }

    /** The XOR mask of an entry's checksum; {@code first} if all earlier entries were synced when it was written. */
    int mask(boolean first) {
        return first ? ~salt : salt;
    }

    /**
     * The bytes that follow the last entry of each sync, until the next entry overwrites them. They begin with a length
     * of 0.
     */
    long endMarker(long position) {
        return (long) END << Integer.SIZE | Integer.toUnsignedLong(salt ^ (int) position);
    }
}
