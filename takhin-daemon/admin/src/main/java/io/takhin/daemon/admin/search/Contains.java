package io.takhin.daemon.admin.search;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Matches bytes that contain a text in UTF-8. The bytes are searched as strings in Latin-1, which have one byte for
 * each character and which the JVM searches with vector instructions, in overlapping pieces, so that a large value is
 * never copied whole.
 */
final class Contains implements Condition {

    /** The size of a piece; larger than the longest search text. */
    private static final int PIECE_BYTES = 16 << 10;

    private final String wanted;
    private final byte[] piece = new byte[PIECE_BYTES];

    Contains(String text) {
        this(text.getBytes(StandardCharsets.UTF_8));
    }

    Contains(byte[] text) {
        this.wanted = new String(text, StandardCharsets.ISO_8859_1);
    }

    @Override
    public Condition required() {
        return this;
    }

    @Override
    public boolean holds(ByteBuffer bytes) {
        for (int at = bytes.position(); bytes.limit() - at >= wanted.length(); at += PIECE_BYTES - wanted.length()) {
            int length = Math.min(PIECE_BYTES, bytes.limit() - at);
            bytes.get(at, piece, 0, length);
            if (new String(piece, 0, length, StandardCharsets.ISO_8859_1).contains(wanted)) {
                return true;
            }
        }
        return false;
    }
}
