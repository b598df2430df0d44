package io.takhin.common.record;

import java.util.Optional;

/**
 * The tombstones and transaction markers that a log no longer has. This log first removed the records that they apply
 * to. Another replica may still have those records, and would show them without the tombstone or marker.
 * {@link #followedBy} is the rule for every log or backup that takes batches of several replicas.
 *
 * @param endOffset no tombstone or marker is missing from this offset on
 * @param hash equal in two logs only if they lack the same tombstones and markers
 */
public record Expirations(long endOffset, long hash) {

    /** The expirations of a log that lacks no tombstone or marker, such as the Raft log. */
    public static final Expirations NONE = new Expirations(0, 0);

    /** The expirations of batches of unknown origin, which match those of no log. */
    public static final Expirations UNKNOWN = new Expirations(Long.MAX_VALUE, 0);

    /** Returns the expiration of the single tombstone or marker at an offset. */
    public static Expirations at(long offset) {
        return new Expirations(offset + 1, mix(offset));
    }

    /** Returns these expirations combined with {@code more}. The order does not matter. */
    public Expirations plus(Expirations more) {
        return new Expirations(Math.max(endOffset, more.endOffset), hash + more.hash);
    }

    /**
     * Returns the expirations of the log after it was rewritten with gaps before an offset; {@code content} identifies
     * the rewritten content.
     */
    public Expirations rewritten(long offset, long content) {
        return offset == 0 && endOffset == 0 ? this : new Expirations(Math.max(endOffset, offset), mix(hash + content));
    }

    /**
     * Returns the expirations of the log after it has copied everything from {@code offset} on from a source that lacks
     * no tombstone or marker in that range.
     */
    public Expirations before(long offset) {
        if (endOffset <= offset) {
            return this;
        }
        return offset == 0 ? NONE : new Expirations(offset, mix(hash + offset));
    }

    /**
     * Returns the expirations of the log after it continues at an offset with the batches of a source. Empty if the log
     * must not continue that way, because its records may need a tombstone or marker that the source lacks.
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
