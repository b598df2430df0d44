package io.takhin.cli.record.format;

/** Encodings of a number. */
public enum NumberForm {
    /** Decimal digits. */
    ASCII(0, Radix.DECIMAL),
    /** Hex digits, fixed width. */
    HEX64(16, Radix.HEX),
    /** In hex digits, fixed width. */
    HEX32(8, Radix.HEX),
    /** In hex digits, fixed width. */
    HEX16(4, Radix.HEX),
    /** In hex digits, fixed width. */
    HEX8(2, Radix.HEX),
    /** Big-endian. */
    BIG64(8, Radix.BIG),
    /** Big-endian. */
    BIG32(4, Radix.BIG),
    /** Big-endian. */
    BIG16(2, Radix.BIG),
    /** One byte. */
    BIG8(1, Radix.BIG),
    /** Little-endian. */
    LITTLE64(8, Radix.LITTLE),
    /** Little-endian. */
    LITTLE32(4, Radix.LITTLE),
    /** Little-endian. */
    LITTLE16(2, Radix.LITTLE),
    /** One byte. */
    LITTLE8(1, Radix.LITTLE),
    /** A timestamp in ISO 8601, such as {@code 2026-01-31T12:00:00.000Z}. */
    ISO(24, Radix.ISO);

    /** The kind of encoding. */
    public enum Radix {
        /** Decimal digits. */
        DECIMAL,
        /** Hex digits. */
        HEX,
        /** Big-endian. */
        BIG,
        /** Little-endian. */
        LITTLE,
        /** ISO 8601 in UTC with milliseconds. */
        ISO
    }

    private final int width;
    private final Radix radix;

    NumberForm(int width, Radix radix) {
        this.width = width;
        this.radix = radix;
    }

    /** The size of an encoded number in bytes; 0 if the size depends on the number. */
    public int width() {
        return width;
    }

    /** Whether it can express a number. Binary and hex numbers are signed, because the length of null is -1. */
    boolean holds(long number) {
        int bits = switch (radix) {
            case HEX -> width * 4;
            case BIG, LITTLE -> width * Byte.SIZE;
            case DECIMAL, ISO -> Long.SIZE;
        };
        return number >> (bits - 1) == number >> (Long.SIZE - 1);
    }

    /** The kind of encoding. */
    public Radix radix() {
        return radix;
    }
}
