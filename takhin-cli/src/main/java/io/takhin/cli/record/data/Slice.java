package io.takhin.cli.record.data;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A section of an array, or null, which differs from an empty section. Reused between records. */
public final class Slice {

    private static final byte[] NONE = {};

    private byte[] array = NONE;
    private int offset;
    private int length = -1;

    /** Sets the section. */
    public void set(byte[] newArray, int newOffset, int newLength) {
        array = newArray;
        offset = newOffset;
        length = newLength;
    }

    /** Sets the section to a whole array. */
    public void set(byte[] whole) {
        set(whole, 0, whole.length);
    }

    /** Copies the reference of another slice. */
    public void set(Slice other) {
        set(other.array, other.offset, other.length);
    }

    public void setNull() {
        set(NONE, 0, -1);
    }

    public boolean isNull() {
        return length < 0;
    }

    public byte[] array() {
        return array;
    }

    /** Start in the array. */
    public int offset() {
        return offset;
    }

    /** Length, -1 for null. */
    public int length() {
        return length;
    }

    /** Length, 0 for null. */
    public int size() {
        return Math.max(length, 0);
    }

    /** A copy of the bytes, empty for null. */
    public byte[] copy() {
        return Arrays.copyOfRange(array, offset, offset + size());
    }

    /** Whether {@link #text} loses nothing. */
    public boolean isUtf8() {
        return Utf8.isValid(array, offset, size());
    }

    /** The bytes as UTF-8. */
    public String text() {
        return new String(array, offset, size(), StandardCharsets.UTF_8);
    }
}
