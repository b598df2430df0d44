package io.takhin.daemon.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates the memory for replies whose size depends on the cluster's state instead of the request, from earlier
 * replies of the same kind. Memory can so be reserved before a reply is built. Thread-safe.
 *
 * @param <K> the kinds of replies
 */
public final class SizeEstimates<K> {

    private final Map<K, Long> sizes = new ConcurrentHashMap<>();
    private final long smallBytes;
    private final int builtFactor;

    /**
     * Creates estimates of 0 for all kinds.
     *
     * @param smallBytes smaller replies are not counted
     * @param builtFactor memory for each byte of a reply: the objects it is built from, and its serialized form
     */
    public SizeEstimates(long smallBytes, int builtFactor) {
        this.smallBytes = smallBytes;
        this.builtFactor = builtFactor;
    }

    /** Estimated memory for the next reply, in bytes; 0 if it is small. */
    public long next(K kind) {
        long expected = sizes.getOrDefault(kind, 0L);
        return expected < smallBytes ? 0 : expected * builtFactor;
    }

    /** Records the size of a reply. The estimate follows growth at once and shrinks by an eighth with each reply. */
    public void built(K kind, long bytes) {
        sizes.merge(kind, bytes, (before, now) -> Math.max(now, before - before / 8));
    }
}
