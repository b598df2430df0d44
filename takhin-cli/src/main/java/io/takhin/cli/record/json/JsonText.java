package io.takhin.cli.record.json;

import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.Slice;
import java.nio.charset.StandardCharsets;

/** Writes bytes as JSON strings. */
public final class JsonText {

    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final int ESCAPE_BYTES_MAX = 6;

    private JsonText() {}

    /** Writes UTF-8 as a quoted JSON string. */
    public static void writeString(Slice slice, ByteSink out) {
        var bytes = slice.array();
        int end = slice.offset() + slice.size();
        int at = out.reserve(slice.size() * ESCAPE_BYTES_MAX + 2);
        int start = at;
        var target = out.array();
        target[at++] = '"';
        for (int i = slice.offset(); i < end; i++) {
            byte b = bytes[i];
            if ((b >= 0 && b < ' ') || b == '"' || b == '\\') {
                at = escape(b, target, at);
            } else {
                target[at++] = b;
            }
        }
        target[at++] = '"';
        out.advance(at - start);
    }

    private static int escape(byte b, byte[] target, int start) {
        int at = start;
        target[at++] = '\\';
        switch (b) {
            case '\n' -> target[at++] = 'n';
            case '\t' -> target[at++] = 't';
            case '\r' -> target[at++] = 'r';
            case '"', '\\' -> target[at++] = b;
            default -> {
                target[at++] = 'u';
                target[at++] = '0';
                target[at++] = '0';
                target[at++] = HEX[b >> 4 & 15];
                target[at++] = HEX[b & 15];
            }
        }
        return at;
    }
}
