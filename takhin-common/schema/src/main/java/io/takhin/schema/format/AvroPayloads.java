package io.takhin.schema.format;

import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.filter.FilteringGeneratorDelegate;
import tools.jackson.core.filter.TokenFilter;

/**
 * Avro's binary encoding, as plain JSON: a union is its value unless that is ambiguous, a decimal is a number, and
 * other bytes are a string with a character for each byte. Avro's own readers would allocate whatever size a few bytes
 * announce.
 */
final class AvroPayloads extends PayloadFormat {

    /** Fields and items that need no bytes, such as null, are accepted up to this number. */
    private static final int VALUES_MIN = 100_000;

    private static final long VALUES_PER_BYTE = 10;

    /** About 300 digits. The time to print a number grows faster than its length. */
    static final int DECIMAL_BYTES_MAX = 128;

    /** A field is on the heap as bytes, and as text in a decoder, a string and the output. */
    private static final int COPIES = 6;

    private static final int VALUE_STEPS = 20;

    private final Schema schema;

    AvroPayloads(Schema schema) {
        this.schema = schema;
    }

    @Override
    void decode(byte[] bytes, int offset, LimitedText out) throws IOException {
        read(bytes, offset, out);
    }

    @Override
    void validate(byte[] bytes, int offset) throws IOException {
        read(bytes, offset, null);
    }

    private void read(byte[] bytes, int offset, @Nullable Writer out) throws IOException {
        var in = DecoderFactory.get().binaryDecoder(bytes, offset, bytes.length - offset, null);
        try (var json = out == null ? new Discarded() : PayloadJson.MAPPER.createGenerator(out)) {
            new Reading(in, json, bytes.length).value(schema, 0);
        }
        if (!in.isEnd()) {
            throw new IllegalArgumentException("it has more bytes than the schema describes");
        }
    }

    @Override
    Encoding encoding(@Nullable String message) {
        requireNoMessage(message);
        return json -> AvroEncoding.of(schema, json);
    }

    /** One payload. */
    private static final class Reading {

        private final BinaryDecoder in;
        private final JsonGenerator out;
        private final int size;
        private final Allowance allowance = Allowance.current();
        private final IdentityHashMap<Schema, Boolean> named = new IdentityHashMap<>(2);
        private long valuesLeft;

        Reading(BinaryDecoder in, JsonGenerator out, int size) {
            this.in = in;
            this.out = out;
            this.size = size;
            this.valuesLeft = Math.max(VALUES_MIN, VALUES_PER_BYTE * size);
        }

        void value(Schema type, int depth) throws IOException {
            requireDepth(depth);
            allowance.work(VALUE_STEPS);
            if (--valuesLeft < 0) {
                throw new IllegalArgumentException("it has too many fields or items for its size");
            }
            switch (type.getType()) {
                case NULL -> out.writeNull();
                case BOOLEAN -> out.writeBoolean(chosen(List.of(false, true), bytes(1)[0], "a boolean"));
                case INT -> out.writeNumber(in.readInt());
                case LONG -> out.writeNumber(in.readLong());
                case FLOAT -> out.writeNumber(in.readFloat());
                case DOUBLE -> out.writeNumber(in.readDouble());
                case STRING -> out.writeString(string());
                case BYTES -> binary(type, bytes(in.readLong()));
                case FIXED -> binary(type, bytes(type.getFixedSize()));
                case ENUM -> out.writeString(chosen(type.getEnumSymbols(), in.readEnum(), type.getName()));
                case UNION -> branch(type, depth);
                case RECORD -> fields(type, depth);
                case ARRAY -> items(type, depth);
                case MAP -> entries(type, depth);
            }
        }

        private void branch(Schema union, int depth) throws IOException {
            var type = chosen(union.getTypes(), in.readIndex(), "a union");
            if (type.getType() == Schema.Type.NULL || !named.computeIfAbsent(union, AvroUnions::needsName)) {
                value(type, depth);
                return;
            }
            out.writeStartObject();
            out.writeName(type.getFullName());
            value(type, depth + 1);
            out.writeEndObject();
        }

        private void fields(Schema type, int depth) throws IOException {
            out.writeStartObject();
            for (var field : type.getFields()) {
                out.writeName(field.name());
                value(field.schema(), depth + 1);
            }
            out.writeEndObject();
        }

        private void items(Schema type, int depth) throws IOException {
            out.writeStartArray();
            for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
                value(type.getElementType(), depth + 1);
            }
            out.writeEndArray();
        }

        private void entries(Schema type, int depth) throws IOException {
            out.writeStartObject();
            for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
                out.writeName(string());
                value(type.getValueType(), depth + 1);
            }
            out.writeEndObject();
        }

        private static <T> T chosen(List<T> all, int index, String what) {
            if (index < 0 || index >= all.size()) {
                throw new IllegalArgumentException(index + " is not a value of " + what);
            }
            return all.get(index);
        }

        private byte[] bytes(long length) throws IOException {
            if (length < 0 || length > size) {
                throw new IllegalArgumentException("it announces a field of " + length + " bytes");
            }
            allowance.hold(size + COPIES * length);
            var bytes = new byte[(int) length];
            in.readFixed(bytes);
            return bytes;
        }

        private String string() throws IOException {
            var bytes = bytes(in.readLong());
            var text = new String(bytes, StandardCharsets.UTF_8);
            if (text.indexOf('\uFFFD') >= 0 && !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
                throw new IllegalArgumentException("a string is not UTF-8");
            }
            return text;
        }

        private void binary(Schema type, byte[] bytes) throws IOException {
            if (!(type.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
                out.writeString(new String(bytes, StandardCharsets.ISO_8859_1));
            } else if (bytes.length == 0 || bytes.length > DECIMAL_BYTES_MAX) {
                throw new IllegalArgumentException("a decimal has " + bytes.length + " bytes");
            } else {
                out.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()));
            }
        }
    }

    /** A generator that writes nothing. */
    private static final class Discarded extends FilteringGeneratorDelegate {

        Discarded() {
            super(
                    PayloadJson.MAPPER.createGenerator(Writer.nullWriter()),
                    null,
                    TokenFilter.Inclusion.ONLY_INCLUDE_ALL,
                    true);
        }
    }
}
