package io.takhin.cli.record.data;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The part of an input that is in memory: at least one complete record, up to a limit. Used by one thread. */
public final class Window {

    private static final int BYTES_FIRST = 1 << 18;

    private final InputStream in;
    private final int bytesMax;
    private byte[] bytes = new byte[BYTES_FIRST];
    private int position;
    private int limit;
    private long dropped;
    private boolean ended;

    /** The last search that failed. It is resumed after {@link #fill}, so that a large record is scanned only once. */
    private @Nullable Miss miss;

    /**
     * A failed search: {@code wanted} does not begin at any input offset from {@code from} to {@code until}, exclusive.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Miss(byte[] wanted, long from, long until) {}

    /** Reads this input; records are limited to {@code bytesMax}. */
    public Window(InputStream in, int bytesMax) {
        this.in = in;
        this.bytesMax = bytesMax;
    }

    /** The bytes, valid until {@link #fill}. */
    public byte[] bytes() {
        return bytes;
    }

    /** Start of the next record. */
    public int position() {
        return position;
    }

    /** Advances to a position. */
    public void position(int newPosition) {
        position = newPosition;
    }

    /** End of the bytes. */
    public int limit() {
        return limit;
    }

    /** Whether the input ends here. */
    public boolean ended() {
        return ended;
    }

    /** Whether all input was consumed. */
    public boolean isEmpty() {
        return position == limit && ended;
    }

    /** The offset in the input of an index into the bytes. */
    public long offsetOf(int index) {
        return dropped + index;
    }

    /** Index of a byte sequence, -1 if it is missing. */
    public int indexOf(byte[] wanted, int from) {
        var last = miss;
        boolean resumes = last != null && last.from == offsetOf(from) && Arrays.equals(last.wanted, wanted);
        int i = resumes ? (int) (Objects.requireNonNull(last).until - dropped) : from;
        for (; i <= limit - wanted.length; i++) {
            if (matches(wanted, i)) {
                return i;
            }
        }
        miss = new Miss(wanted, offsetOf(from), offsetOf(i));
        return -1;
    }

    /** Whether this byte sequence is at an index. */
    public boolean matches(byte[] wanted, int at) {
        return at + wanted.length <= limit && Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length);
    }

    /**
     * Waits for more input. Bytes before the position are dropped.
     *
     * @throws BadRecordException if the record at the position is larger than the limit
     */
    public void fill() throws IOException {
        if (position > 0) {
            System.arraycopy(bytes, position, bytes, 0, limit - position);
            dropped += position;
            limit -= position;
            position = 0;
        }
        if (limit == bytes.length) {
            if (limit >= bytesMax) {
                throw new BadRecordException(position, "a record larger than " + bytesMax + " bytes");
            }
            bytes = Arrays.copyOf(bytes, (int) Math.min(bytesMax, bytes.length * 2L));
        }
        int count = in.read(bytes, limit, bytes.length - limit);
        if (count < 0) {
            ended = true;
        } else {
            limit += count;
        }
    }
}
