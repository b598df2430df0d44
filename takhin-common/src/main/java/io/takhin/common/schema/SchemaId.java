package io.takhin.common.schema;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How a record names its schema in Confluent's wire format. A key or value starts with a zero byte and the id in four
 * bytes, or a header has a one and a GUID in 16 bytes. A <i>frame</i> is either of these, followed by the payload.
 *
 * @param number the id, at least 1; 0 if the record has a GUID
 */
public record SchemaId(int number, @Nullable UUID guid) {

    /** Length of an id, with the zero before it. */
    public static final int PREFIX_BYTES = 5;

    /** The header that names the schema of the key. */
    public static final String KEY_HEADER = "__key_schema_id";

    /** The header that names the schema of the value. */
    public static final String VALUE_HEADER = "__value_schema_id";

    private static final int GUID_PREFIX_BYTES = 17;

    /** The schema that a key or value starts with; null if it names none. Does not change the buffer. */
    public static @Nullable SchemaId ofPrefix(ByteBuffer bytes) {
        int at = bytes.position();
        return bytes.remaining() >= PREFIX_BYTES && bytes.get(at) == 0 && bytes.getInt(at + 1) > 0
                ? new SchemaId(bytes.getInt(at + 1), null)
                : null;
    }

    /** The schema that a frame or a header starts with; null if it names none. Does not change the buffer. */
    public static @Nullable SchemaId ofFrame(ByteBuffer bytes) {
        int at = bytes.position();
        return bytes.remaining() >= GUID_PREFIX_BYTES && bytes.get(at) == 1
                ? new SchemaId(0, new UUID(bytes.getLong(at + 1), bytes.getLong(at + 1 + Long.BYTES)))
                : ofPrefix(bytes);
    }

    /**
     * Copies a key or value to a frame; null if it names no schema. Changes neither buffer.
     *
     * @param header the value of the record's header for it, which takes precedence; null without one
     */
    public static byte @Nullable [] frame(ByteBuffer data, @Nullable ByteBuffer header) {
        if ((header == null ? ofPrefix(data) : ofFrame(header)) == null) {
            return null;
        }
        var first = header == null ? ByteBuffer.allocate(0) : header.duplicate();
        return ByteBuffer.allocate(first.remaining() + data.remaining())
                .put(first)
                .put(data.duplicate())
                .array();
    }

    /** The position of the payload in a frame. */
    public int prefixBytes() {
        return guid == null ? PREFIX_BYTES : GUID_PREFIX_BYTES;
    }

    /** The schema in a message. */
    public String text() {
        return "schema " + (guid == null ? String.valueOf(number) : guid.toString());
    }
}
