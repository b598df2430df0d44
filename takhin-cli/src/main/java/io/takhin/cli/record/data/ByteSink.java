package io.takhin.cli.record.data;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growing byte buffer. Used by one thread. */
public final class ByteSink extends OutputStream {

    private static final int DIGITS_MAX = 20;

    private byte[] bytes;
    private int size;

    /** Creates a buffer with an initial capacity. */
    public ByteSink(int capacity) {
        bytes = new byte[capacity];
    }

    /** Number of bytes. */
    public int size() {
        return size;
    }

    /** The backing array, valid from 0 to {@link #size} until the next call. */
    public byte[] array() {
        return bytes;
    }

    /** A copy of the bytes. */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Clears the buffer. */
    public void clear() {
        size = 0;
    }

    /** Writes the bytes to a stream and clears the buffer. */
    public void drainTo(OutputStream out) throws IOException {
        out.write(bytes, 0, size);
        size = 0;
    }

    /** Ensures space for more bytes and returns the position to write them; {@link #advance} counts them. */
    public int reserve(int count) {
        if (bytes.length - size < count) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, count), bytes.length * 2));
        }
        return size;
    }

    /** Counts bytes written to the array. */
    public void advance(int count) {
        size += count;
    }

    /** Adds a byte. */
    public void put(int value) {
        if (size == bytes.length) {
            reserve(1);
        }
        bytes[size++] = (byte) value;
    }

    /** Adds bytes. */
    public void put(byte[] source) {
        put(source, 0, source.length);
    }

    /** Adds bytes. */
    public void put(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    /** Adds the bytes of a slice. */
    public void put(Slice slice) {
        put(slice.array(), slice.offset(), slice.size());
    }

    /** Adds text as UTF-8. */
    public void putText(String text) {
        put(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a decimal number. */
    public void putDecimal(long number) {
        if (number < 0) {
            putText(Long.toString(number));
            return;
        }
        int at = reserve(DIGITS_MAX);
        int digits = 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            digits++;
        }
        long rest = number;
        for (int i = digits - 1; i >= 0; i--) {
            bytes[at + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
    }

    @Override
    public void write(int value) {
        put(value);
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        put(source, offset, length);
    }
}
