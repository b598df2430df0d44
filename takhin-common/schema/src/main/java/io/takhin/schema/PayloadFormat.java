package io.takhin.schema;

import java.io.IOException;

/** Decodes the bytes after the prefix with one schema. */
@FunctionalInterface
interface PayloadFormat {

    /** Decoded text of up to this many characters is accepted regardless of the payload's size. */
    int TEXT_MIN = 1_000_000;

    int TEXT_PER_BYTE = 200;

    /**
     * Decodes a payload to JSON.
     *
     * @param charsMax the maximum length of the text
     * @throws IOException if it does not match the schema
     */
    String toJson(byte[] bytes, int offset, int length, long charsMax) throws IOException;

    /**
     * Returns the maximum length of a payload's decoded text. A limit is needed because names are only in the schema,
     * and can have any length.
     */
    static long charsMax(int payloadBytes) {
        return Math.max(TEXT_MIN, (long) TEXT_PER_BYTE * payloadBytes);
    }

    /** Throws if a text that is being built has exceeded {@code charsMax} characters. */
    static void checkLength(int chars, long charsMax) {
        if (chars > charsMax) {
            throw new IllegalArgumentException("its text is longer than " + charsMax + " characters");
        }
    }
}
