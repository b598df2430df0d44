package io.takhin.common.record;

import java.util.Optional;

/**
 * The tombstones and transaction markers that a log no longer has. It has removed their records before them, but
 * another replica may still have those, and would show them without the tombstone or marker. {@link #followedBy} is the
 * rule for every log or backup that takes batches of several replicas.
 *
 * @param endOffset none is missing from this offset on
 * @param hash equal in two logs only if they lack the same ones
 */
public record Expirations(long endOffset, long hash) {

    /** Those of a log that lacks none, such as the Raft log. */
    public static final Expirations NONE = new Expirations(0, 0);

    /** Those of batches of unknown origin, which fit no other source. */
    public static Expirations unknown(int source) {
        return new Expirations(Long.MAX_VALUE, source);
    }

    /** That of one offset. */
    public static Expirations at(long offset) {
        return new Expirations(offset + 1, mix(offset));
    }

    /** With further ones. The order does not matter. */
    public Expirations plus(Expirations more) {
        return new Expirations(Math.max(endOffset, more.endOffset), hash + more.hash);
    }

    /** Those of a log that was rewritten with gaps before an offset; {@code content} identifies the result. */
    public Expirations rewritten(long offset, long content) {
        return offset == 0 && endOffset == 0 ? this : new Expirations(Math.max(endOffset, offset), mix(hash + content));
    }

    /** Those of the log after it has taken everything from an offset on from a source that lacks none there. */
    public Expirations before(long offset) {
        if (endOffset <= offset) {
            return this;
        }
        return offset == 0 ? NONE : new Expirations(offset, mix(hash + offset));
    }

    /**
     * Those of a log after it continues at an offset with the batches of a source. Empty if it must not, because its
     * records may need a tombstone or marker that the source lacks.
     */
    public Optional<Expirations> followedBy(Expirations source, long offset, boolean hasRecords) {
        if (source.endOffset <= offset) {
            return Optional.of(before(offset));
        }
        return !hasRecords || equals(source) ? Optional.of(source) : Optional.empty();
    }

    /** SplitMix64. */
    private static long mix(long value) {
        long bits = value + 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
