package io.takhin.cli.record.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.Slice;
import io.takhin.cli.record.data.Utf8;
import io.takhin.cli.record.data.Window;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads and writes the parts of records as JSON values. */
public final class JsonText {

    /** The value may continue after the bytes that were given. */
    public static final int INCOMPLETE = -1;

    /** The input window limits the size of values. */
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonText() {}

    static JsonGenerator generator(ByteSink out) throws IOException {
        return FACTORY.createGenerator(out);
    }

    /** A parser whose byte offsets count from {@code start}. */
    static JsonParser parser(byte[] bytes, int start, int end) throws IOException {
        return FACTORY.createParser(bytes, start, end - start);
    }

    /** Writes UTF-8 as a quoted JSON string. */
    public static void writeString(Slice slice, ByteSink out) {
        try (var json = generator(out)) {
            json.writeUTF8String(slice.array(), slice.offset(), slice.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
        try (var json = parser(bytes, start, end)) {
            try {
                return readValue(json, window, start, into);
            } catch (JsonProcessingException e) {
                if (start + json.currentLocation().getByteOffset() >= window.limit()) {
                    return INCOMPLETE;
                }
                throw invalid(e, start);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int readValue(JsonParser json, Window window, int start, Slice into) throws IOException {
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
    static byte[] string(JsonParser json, int position) throws IOException {
        var text = json.getText();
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
    static BadRecordException invalid(JsonProcessingException e, int start) {
        long offset = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getByteOffset());
        return new BadRecordException(start + (int) offset, RecordJson.problem(e));
    }
}
