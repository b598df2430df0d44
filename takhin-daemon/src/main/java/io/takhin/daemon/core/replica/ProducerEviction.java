package io.takhin.daemon.core.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides which producers give up memory, the longest idle first. They first lose the offsets of their older batches,
 * which costs them next to nothing; only if that is not enough are they evicted. A pure function. It looks at a sample,
 * so the result is approximate.
 *
 * <p>Producers whose records have timestamps of their own are kept as long as they have at most half of the memory that
 * could be freed. After an eviction, their new batches could not always be distinguished from retries (see
 * {@link EvictedProducers}), and a timestamp in the future would have that effect on the other producers too.
 */
public final class ProducerEviction {
    private static final int SAMPLES = 4096;

    private ProducerEviction() {}

    /** The bytes that a producer would free by each of the two steps. */
    private record Sample(long lastSeenMs, int byShortening, int byEviction, boolean ownTimestamps) {}

    /**
     * The command that frees about {@code bytes} when all of these data groups apply it; less if too few producers can
     * be evicted. Empty if nothing can be freed.
     */
    public static Optional<DataCommand.EvictProducers> plan(Collection<DataGroupImage> groups, long bytes) {
        var tables = groups.stream()
                .flatMap(image ->
                        image.partitions().map(id -> image.producers(id).byId()))
                .toList();
        long step = Math.max(1, tables.stream().mapToLong(ProducerTable::size).sum() / SAMPLES);
        var samples = new ArrayList<Sample>();
        var seen = new long[1];
        for (var table : tables) {
            table.forEachPacked(packed -> {
                // Not each n-th one: with n producers in every partition, that would always be the same producer.
                if (((++seen[0] * 0x9E3779B97F4A7C15L) >>> 24) % step == 0) {
                    samples.add(sample(packed));
                }
            });
        }
        samples.sort(Comparator.comparingLong(Sample::lastSeenMs));
        long missing = Math.ceilDiv(bytes, step);
        long shortenBefore = 0;
        for (var sample : samples) {
            if (missing > 0 && sample.byShortening > 0) {
                missing -= sample.byShortening;
                shortenBefore = sample.lastSeenMs + 1;
            }
        }
        long ownMinusOthers = samples.stream()
                .mapToLong(sample -> sample.ownTimestamps ? sample.byEviction : -sample.byEviction)
                .sum();
        boolean keepOwnTimestamps = ownMinusOthers <= 0;
        long evictBefore = 0;
        for (var sample : samples) {
            if (missing > 0 && sample.byEviction > 0 && !(keepOwnTimestamps && sample.ownTimestamps)) {
                missing -= sample.byEviction;
                evictBefore = sample.lastSeenMs + 1;
            }
        }
        shortenBefore = Math.max(shortenBefore, evictBefore);
        return shortenBefore == 0
                ? Optional.empty()
                : Optional.of(new DataCommand.EvictProducers(shortenBefore, evictBefore, keepOwnTimestamps));
    }

    private static Sample sample(ByteBuffer packed) {
        var state = PackedState.read(packed);
        int shortened = PackedState.of(state.shortened()).remaining();
        // Its id and its length take at least a byte each.
        return new Sample(
                state.lastSeenMs(),
                packed.remaining() - shortened,
                EvictedProducers.allows(state) ? shortened + 2 : 0,
                state.hasOwnTimestamps());
    }
}
