package io.takhin.daemon.core.replica;

/** Arithmetic for sequence numbers, which run from 0 to the largest int and continue at 0 (KIP-98). */
public final class Sequences {

    /**
     * A sequence number counts as earlier than another if it is at most this far before it. That is half of the range,
     * because the numbers wrap around.
     */
    static final int BEFORE_MAX = 1 << 30;

    private Sequences() {}

    static int plus(int sequence, int count) {
        long sum = (long) sequence + count;
        return (int) (sum > Integer.MAX_VALUE ? sum - Integer.MAX_VALUE - 1 : sum);
    }

    /** The number of steps from one number to another, up to the largest int. */
    static int distance(int from, int to) {
        return (to - from) & Integer.MAX_VALUE;
    }

    static int next(int sequence) {
        return sequence == Integer.MAX_VALUE ? 0 : sequence + 1;
    }

    /** Whether a sequence number is earlier than another. */
    public static boolean isBefore(int sequence, int other) {
        return sequence != other && distance(sequence, other) <= BEFORE_MAX;
    }
}
