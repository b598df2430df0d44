package io.takhin.daemon.core.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * The packed form of a {@link ProducerState}, on the heap and in snapshots: 10 to 20 bytes with one batch, and two or
 * three for each further one. All numbers are unsigned varints (LEB128). Differences wrap around, so every state is
 * represented exactly.
 *
 * <pre>
 * last seen, ms | epoch &lt;&lt; 2 + transaction (0 none, 1 open, 2 in doubt)
 * earlier | batches up to the end:
 *   (last - first sequence number) &lt;&lt; 1 + irregular | base offset - previous last offset
 *   only if irregular: first sequence number - expected one | last offset - base offset
 * </pre>
 *
 * <p>A batch is regular if it starts with the expected sequence number and has one offset for each. The first batch is
 * expected to start with {@code earlier}, every other one after its predecessor.
 */
final class PackedState {
    /** Maximum size of a varint, in bytes. */
    static final int VARINT_BYTES_MAX = 10;

    private PackedState() {}

    /** Packs a state; the result is from position to limit. */
    static ByteBuffer of(ProducerState state) {
        var out =
                ByteBuffer.allocate(VARINT_BYTES_MAX * (4 + 4 * state.batches().size()));
        put(out, state.lastSeenMs());
        put(out, (Integer.toUnsignedLong(state.epoch()) << 2) | code(state.transaction()));
        put(out, Integer.toUnsignedLong(state.earlier()));
        int expected = state.earlier();
        long previousOffset = 0;
        for (var batch : state.batches()) {
            long span = Integer.toUnsignedLong(batch.lastSequence() - batch.firstSequence());
            boolean regular = batch.firstSequence() == expected && batch.lastOffset() - batch.baseOffset() == span;
            put(out, (span << 1) | (regular ? 0 : 1));
            put(out, batch.baseOffset() - previousOffset);
            if (!regular) {
                put(out, Integer.toUnsignedLong(batch.firstSequence() - expected));
                put(out, batch.lastOffset() - batch.baseOffset());
            }
            expected = batch.lastSequence() + 1;
            previousOffset = batch.lastOffset();
        }
        return out.flip();
    }

    /**
     * Unpacks the state from a buffer's position to its limit, which stay unchanged.
     *
     * @throws RuntimeException if {@link #of} did not write it
     */
    static ProducerState read(ByteBuffer packed) {
        var in = packed.duplicate();
        long lastSeenMs = get(in);
        long epochAndTransaction = get(in);
        int earlier = (int) get(in);
        var batches = new ArrayList<ProducerState.Batch>();
        int expected = earlier;
        long previousOffset = 0;
        while (in.hasRemaining()) {
            long word = get(in);
            boolean regular = (word & 1) == 0;
            long base = previousOffset + get(in);
            int first = regular ? expected : expected + (int) get(in);
            int last = first + (int) (word >>> 1);
            previousOffset = base + (regular ? word >>> 1 : get(in));
            expected = last + 1;
            batches.add(new ProducerState.Batch(first, last, base, previousOffset));
        }
        return new ProducerState(
                (int) (epochAndTransaction >>> 2),
                batches,
                earlier,
                lastSeenMs,
                transaction((int) epochAndTransaction & 3));
    }

    /** Whether a producer has no open transaction, and its last append was before a time, in ms since the epoch. */
    static boolean isIdle(ByteBuffer packed, long beforeMs) {
        var in = packed.duplicate();
        return get(in) < beforeMs && transaction((int) get(in) & 3) == ProducerState.Transaction.NONE;
    }

    private static int code(ProducerState.Transaction transaction) {
        return switch (transaction) {
            case NONE -> 0;
            case OPEN -> 1;
            case IN_DOUBT -> 2;
        };
    }

    private static ProducerState.Transaction transaction(int code) {
        return switch (code) {
            case 0 -> ProducerState.Transaction.NONE;
            case 1 -> ProducerState.Transaction.OPEN;
            case 2 -> ProducerState.Transaction.IN_DOUBT;
            default -> throw new IllegalArgumentException("unknown state " + code + " of a transaction");
        };
    }

    /** Writes a varint. */
    static void put(ByteBuffer out, long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    /** Reads a varint. */
    static long get(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
