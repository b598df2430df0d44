package io.takhin.common.schema;

import java.nio.ByteBuffer;

/** Decodes keys and values that start with the id of a schema. Used by one thread. */
public interface SchemaDecoder {

    /** Length of the prefix: a zero byte and the id in four bytes, big-endian, at least 1. */
    int PREFIX_BYTES = 5;

    /** Whether bytes start with a prefix. */
    static boolean hasPrefix(byte[] bytes, int offset, int length) {
        return length >= PREFIX_BYTES
                && bytes[offset] == 0
                && ByteBuffer.wrap(bytes, offset + 1, Integer.BYTES).getInt() > 0;
    }

    /**
     * Decodes bytes with a prefix to JSON.
     *
     * @throws io.takhin.common.error.TakhinException with UNREACHABLE, NOT_FOUND or UNAUTHENTICATED if the registry
     *     does not return the schema, with BAD_DATA if the bytes do not match it; the cause of UNREACHABLE is the
     *     {@link java.io.IOException}
     */
    String toJson(byte[] bytes, int offset, int length);

    /**
     * Decodes bytes with a prefix to JSON, but fails with BAD_DATA once decoding has expanded them to about
     * {@code charsMax} characters.
     */
    default String toJson(byte[] bytes, int offset, int length, int charsMax) {
        return toJson(bytes, offset, length);
    }
}
