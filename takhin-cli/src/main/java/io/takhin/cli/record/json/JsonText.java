package io.takhin.cli.record.json;

import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.Slice;
import io.takhin.cli.record.data.Utf8;
import io.takhin.cli.record.data.Window;
import io.takhin.common.json.Json;
import io.takhin.common.json.RecordJson;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Reads and writes the parts of records as JSON values. */
public final class JsonText {

    /** The value may continue after the bytes that were given. */
    public static final int INCOMPLETE = -1;

    /** The input window limits the size of values. */
    private static final JsonFactory FACTORY = Json.settings()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .streamReadConstraints(Json.limits()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final JsonFactory WITHOUT_DUPLICATES = FACTORY.rebuild()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private JsonText() {}

    static JsonGenerator generator(ByteSink out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }

    /** A parser that refuses duplicate members, and whose byte offsets count from {@code start}. */
    static JsonParser parser(byte[] bytes, int start, int end) {
        return WITHOUT_DUPLICATES.createParser(ObjectReadContext.empty(), bytes, start, end - start);
    }

    /** Writes UTF-8 as a quoted JSON string. */
    public static void writeString(Slice slice, ByteSink out) {
        try (var json = generator(out)) {
            json.writeUTF8String(slice.array(), slice.offset(), slice.size());
        }
    }

    /**
     * Reads one value of any type. A string yields its content, null yields null, and other values yield their source
     * text.
     *
     * @return the index after the value, or {@link #INCOMPLETE}
     * @throws BadRecordException if the bytes at the index are not JSON
     */
    public static int readValue(Window window, int at, Slice into) {
        var bytes = window.bytes();
        int start = skip(window, at, " \t\r\n");
        if (start == window.limit()) {
            return INCOMPLETE;
        }
        // Jackson demands white space after a number or a literal, but the format decides what follows.
        int end = switch (bytes[start]) {
            case '"', '{', '[' -> window.limit();
            case 't', 'n' -> Math.min(start + "true".length(), window.limit());
            case 'f' -> Math.min(start + "false".length(), window.limit());
            default -> Math.max(start + 1, skip(window, start, "+-.0123456789eE"));
        };
        try (var json = FACTORY.createParser(ObjectReadContext.empty(), bytes, start, end - start)) {
            try {
                return readValue(json, window, start, into);
            } catch (JacksonException e) {
                if (start + json.currentLocation().getByteOffset() >= window.limit()) {
                    return INCOMPLETE;
                }
                throw invalid(e, start);
            }
        }
    }

    private static int readValue(JsonParser json, Window window, int start, Slice into) {
        var first = json.nextToken();
        if (first == JsonToken.VALUE_STRING) {
            into.set(string(json, start));
        }
        json.skipChildren();
        int end = start + (int) json.currentLocation().getByteOffset();
        if (first.isNumeric() && end == window.limit() && !window.ended()) {
            return INCOMPLETE;
        }
        requireUtf8(window.bytes(), start, end);
        if (first == JsonToken.VALUE_NULL) {
            into.setNull();
        } else if (first != JsonToken.VALUE_STRING) {
            into.set(window.bytes(), start, end - start);
        }
        return end;
    }

    /** The index of the first byte at or after {@code from} that is not in {@code characters}. */
    private static int skip(Window window, int from, String characters) {
        int at = from;
        while (at < window.limit() && characters.indexOf(window.bytes()[at]) >= 0) {
            at++;
        }
        return at;
    }

    /** The parser's current string as UTF-8. A lone surrogate is reported as a malformed record at {@code position}. */
    static byte[] string(JsonParser json, int position) {
        var text = json.getString();
        if (RecordJson.hasLoneSurrogate(text)) {
            throw new BadRecordException(position, "half a surrogate pair");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Refuses malformed UTF-8, some of which Jackson accepts. */
    static void requireUtf8(byte[] bytes, int start, int end) {
        if (!Utf8.isValid(bytes, start, end - start)) {
            throw new BadRecordException(start, "JSON that is not UTF-8");
        }
    }

    /** Translates the failure of a parser that began at an index. */
    static BadRecordException invalid(JacksonException e, int start) {
        long offset = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getByteOffset());
        return new BadRecordException(start + (int) offset, Json.problem(e));
    }
}
