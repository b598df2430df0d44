package io.takhin.cli.record.format;

import java.util.Optional;

/** A part of a record format. */
public sealed interface Part {

    /** Fields with bytes. */
    enum Content {
        /** {@code %t}. */
        TOPIC('t'),
        /** {@code %k}. */
        KEY('k'),
        /** {@code %v}. */
        VALUE('v');

        private final char letter;

        Content(char letter) {
            this.letter = letter;
        }

        char letter() {
            return letter;
        }
    }

    /** Encodings of bytes. */
    enum Encoding {
        /** Unchanged. */
        RAW,
        /** Two hex digits each. */
        HEX,
        /** In base64 with padding. */
        BASE64,
        /** As a JSON string; reads any JSON value. */
        JSON
    }

    /** Numeric fields. */
    enum Quantity {
        /** {@code %p}. */
        PARTITION('p'),
        /** {@code %o}. */
        OFFSET('o'),
        /** {@code %d}, in ms since the epoch. */
        TIMESTAMP('d'),
        /** {@code %T}, the topic's length in bytes. */
        TOPIC_LENGTH('T'),
        /** {@code %K}, the key's length in bytes, -1 for null. */
        KEY_LENGTH('K'),
        /** {@code %V}, the value's length in bytes, -1 for null. */
        VALUE_LENGTH('V'),
        /** {@code %H}, the number of headers. */
        HEADER_COUNT('H');

        private final char letter;

        Quantity(char letter) {
            this.letter = letter;
        }

        char letter() {
            return letter;
        }
    }

    /**
     * Literal bytes.
     *
     * @param bytes at least one
     */
    record Literal(byte[] bytes) implements Part {}

    /** A field with bytes. */
    record Bytes(Content content, Encoding encoding) implements Part {}

    /** A numeric field. */
    record Numeral(Quantity quantity, NumberForm form) implements Part {}

    /**
     * The headers.
     *
     * @param each format of each header, where {@code %k} is its name; absent for NAME=VALUE separated by commas
     */
    record Headers(Optional<Format> each) implements Part {}
}
