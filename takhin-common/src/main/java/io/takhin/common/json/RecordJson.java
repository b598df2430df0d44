package io.takhin.common.json;

import io.takhin.common.error.Causes;
import io.takhin.common.error.UnsupportedLevelException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Maps records to JSON and back. Supports records, sealed interfaces of records (distinguished by a {@code "type"}
 * member), enums (in lower case), {@link TextForm} values, lists, maps with string keys, {@code byte[]} as base64,
 * strings, booleans and numbers.
 *
 * <p>Null components marked {@code @Nullable} are omitted. A missing member becomes null, zero, false or an empty
 * collection if the component allows that, and is an error otherwise, so records can get new components without
 * breaking older writers. Jackson's streaming API parses and generates the text; its data binding would exceed the
 * start-up budget of client commands.
 *
 * <p>Thread-safe.
 */
public final class RecordJson {

    /** Treatment of unknown members. */
    public enum Unknown {
        /** Refuse them, so that a misspelt name is noticed. For requests. */
        REFUSE,
        /** Ignore them, so that older readers accept newer writers. For replies. */
        IGNORE
    }

    private static final int DEPTH_MAX = 64;

    /** A holder, so that commands without JSON do not load Jackson. */
    private static final class Jackson {
        /** Callers limit the size of the input. Names are not cached, because outsiders choose the keys of maps. */
        private static final JsonFactory STRICT = Json.settings()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    /** A buffer that calls {@code growth} with the additional bytes before it grows. */
    private static final class Buffer extends ByteArrayOutputStream {
        private final @Nullable IntConsumer growth;

        Buffer(@Nullable IntConsumer growth) {
            super(256);
            this.growth = growth;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (growth != null && length > buf.length - count) {
                growth.accept(Math.max(buf.length, length - (buf.length - count)));
            }
            super.write(bytes, offset, length);
        }
    }

    private RecordJson() {}

    /** Writes a value as UTF-8. */
    public static byte[] toBytes(Object value) {
        return toBytes(value, null);
    }

    /**
     * Writes a value as UTF-8.
     *
     * @param growth called before the buffer grows, with the additional bytes; may throw an exception to stop
     */
    public static byte[] toBytes(Object value, @Nullable IntConsumer growth) {
        var out = new Buffer(growth);
        // Not closed after a failure, which would write the buffered text and call growth again.
        var generator = Jackson.STRICT.createGenerator(ObjectWriteContext.empty(), out);
        JsonWriter.write(generator, value);
        generator.close();
        return out.toByteArray();
    }

    /** Writes a value as UTF-8; the stream stays open. */
    public static void write(OutputStream out, Object value) throws IOException {
        out.write(toBytes(value));
    }

    /** Writes a value to a generator of any of Jackson's formats. */
    public static void write(JsonGenerator generator, Object value) {
        JsonWriter.write(generator, value);
    }

    /**
     * Reads a value.
     *
     * @throws JsonFormatException naming the position if the text is not valid JSON or does not match the type
     */
    public static <T> T read(byte[] json, Class<T> type, Unknown unknown) {
        // The decoder refuses malformed UTF-8, some of which Jackson's own accepts.
        var text = new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.UTF_8.newDecoder());
        try (var parser = Jackson.STRICT.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            var value = type.cast(new JsonReader(parser, unknown).read(type, "$"));
            if (parser.nextToken() != null) {
                throw new JsonFormatException("$", "unexpected text after the value");
            }
            return value;
        } catch (JacksonIOException e) {
            throw new JsonFormatException("$", "invalid JSON: the text is not UTF-8", e);
        } catch (JacksonException e) {
            var where = e.getLocation() == null
                    ? ""
                    : " at character " + e.getLocation().getCharOffset();
            throw new JsonFormatException("$", "invalid JSON: " + Json.problem(e) + where, e);
        }
    }

    /**
     * Reads an entry or a file whose checksum is valid. Its writer could read it, so JSON that does not match the type
     * is not damaged: it comes from a newer release. Reading only its known members would silently change its meaning.
     *
     * @param what names the entry or file in the message
     * @throws UnsupportedLevelException if it does not match the type
     * @throws JsonFormatException if it is not a JSON object, which no release writes
     */
    public static <T> T readStored(byte[] json, Class<T> type, Object what) {
        try {
            return read(json, type, Unknown.REFUSE);
        } catch (JsonFormatException e) {
            boolean isObject = json.length > 0 && json[0] == '{' && !(e.getCause() instanceof JacksonException);
            throw isObject ? UnsupportedLevelException.of(what, Causes.text(e)) : e;
        }
    }

    /** Whether a text has half a surrogate pair, which JSON's escapes can express and UTF-8 cannot. */
    public static boolean hasLoneSurrogate(String text) {
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return true;
            }
            at += Character.charCount(point);
        }
        return false;
    }
}
