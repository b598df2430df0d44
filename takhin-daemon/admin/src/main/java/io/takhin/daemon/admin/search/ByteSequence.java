package io.takhin.daemon.admin.search;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Matches bytes that contain a short sequence in which each byte is one of a set. This condition excludes records
 * quickly, before a regular expression reads them.
 *
 * <p>The algorithm is SBNDM2 (Ďurian, Holub, Peltola and Tarhio, 2009). A window as long as the sequence is read from
 * its end. The bits of a state are the positions in the sequence at which the bytes read so far could start. When none
 * is left, no match contains these bytes, and the window moves past the first of them. That usually happens after two
 * bytes, so most bytes are never looked at.
 */
final class ByteSequence implements Condition {

    /** Bounds the steps for each byte in the worst case. */
    static final int LENGTH_MAX = 16;

    /** Arrays are faster to read than buffers, and a piece stays in the CPU's first cache. */
    static final int PIECE_BYTES = 4 << 10;

    // For each byte, the positions that accept it. The last position is the lowest bit.
    private final int[] positions = new int[256];
    private final int length;
    private final byte[] piece = new byte[PIECE_BYTES];

    private ByteSequence(List<BitSet> sets) {
        length = sets.size();
        for (int i = 0; i < length; i++) {
            int bit = 1 << i;
            sets.reversed().get(i).stream().forEach(each -> positions[each] |= bit);
        }
    }

    /** A condition for the last {@link #LENGTH_MAX} sets, since similar texts mostly differ at their ends. */
    static Condition of(List<BitSet> sets) {
        var last = sets.subList(Math.max(0, sets.size() - LENGTH_MAX), sets.size());
        if (last.stream().anyMatch(set -> set.cardinality() > 1)) {
            return new ByteSequence(last);
        }
        // The JVM finds a literal text faster.
        var text = new byte[last.size()];
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) last.get(i).nextSetBit(0);
        }
        return new Contains(text);
    }

    /** A set for each byte of a text in UTF-8. */
    static List<BitSet> setsOf(String text) {
        var sets = new ArrayList<BitSet>();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            var set = new BitSet();
            set.set(Byte.toUnsignedInt(each));
            sets.add(set);
        }
        return sets;
    }

    @Override
    public boolean holds(ByteBuffer bytes) {
        for (int at = bytes.position(); bytes.limit() - at >= length; at += PIECE_BYTES - length + 1) {
            int size = Math.min(PIECE_BYTES, bytes.limit() - at);
            bytes.get(at, piece, 0, size);
            if (length == 1 ? hasByte(size) : hasSequence(piece, size, positions, length)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasByte(int size) {
        for (int at = 0; at < size; at++) {
            if (positions[piece[at] & 0xff] != 0) {
                return true;
            }
        }
        return false;
    }

    /** Searches one piece. Static, because the JIT compiler would reload instance fields in each iteration. */
    private static boolean hasSequence(byte[] piece, int size, int[] positions, int length) {
        for (int last = length - 1; last < size; ) {
            int at = last - 1;
            int state = (positions[piece[last] & 0xff] << 1) & positions[piece[at] & 0xff];
            while (state != 0) {
                if (last - at == length - 1) {
                    return true;
                }
                at--;
                state = (state << 1) & positions[piece[at] & 0xff];
            }
            last = at + length;
        }
        return false;
    }
}
