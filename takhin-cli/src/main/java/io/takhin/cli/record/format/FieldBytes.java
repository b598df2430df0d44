package io.takhin.cli.record.format;

import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.Slice;
import io.takhin.cli.record.data.Window;
import java.util.Base64;
import java.util.HexFormat;

/** Reads fields whose position is known. */
final class FieldBytes {

    private FieldBytes() {}

    static long sizeInInput(Part.Encoding encoding, long length) {
        return switch (encoding) {
            case RAW, JSON -> length;
            case HEX -> length * 2;
            case BASE64 -> (length + 2) / 3 * 4;
        };
    }

    /** Reads a field; without a copy unless it is encoded. */
    static void read(Window window, Part.Encoding encoding, int start, int end, Slice into) {
        into.set(window.bytes(), start, end - start);
        try {
            switch (encoding) {
                case RAW, JSON -> {}
                case HEX -> into.set(HexFormat.of().parseHex(into.text()));
                case BASE64 -> into.set(Base64.getDecoder().decode(into.copy()));
            }
        } catch (IllegalArgumentException e) {
            throw new BadRecordException(
                    start, "expected " + (encoding == Part.Encoding.HEX ? "hex digits" : "base64"));
        }
    }

    /** Reads headers, NAME=VALUE separated by commas. */
    static void readHeaders(Window window, int start, int end, MutableRecord record) {
        var bytes = window.bytes();
        int at = start;
        while (at < end) {
            int comma = at;
            int equals = -1;
            while (comma < end && bytes[comma] != ',') {
                equals = equals < 0 && bytes[comma] == '=' ? comma : equals;
                comma++;
            }
            if (equals < 0) {
                throw new BadRecordException(at, "expected a header, NAME=VALUE");
            }
            int index = record.addHeader();
            record.headerName(index).set(bytes, at, equals - at);
            record.headerValue(index).set(bytes, equals + 1, comma - equals - 1);
            at = comma + 1;
        }
    }
}
