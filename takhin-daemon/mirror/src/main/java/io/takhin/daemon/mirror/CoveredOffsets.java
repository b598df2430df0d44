package io.takhin.daemon.mirror;

import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The newest committed offsets of the source for which everything that was written before them has been copied. An
 * application writes its output before it commits, to topics that the source does not name. So it could skip inputs
 * after a forced promotion if it got any later offset.
 *
 * <p>A {@link Checkpoint} is covered once the last stable offsets of the copies have reached its ends. That includes
 * the markers of transactions, which can be written after their offsets have become visible. The oldest checkpoint that
 * is not covered is kept, so that offsets advance although the copy always lags.
 *
 * <p>An offset that has decreased was reset to an unknown position, and the output since then may not be copied. It
 * counts as 0 until a later checkpoint is covered. Not thread-safe.
 */
final class CoveredOffsets {

    /**
     * One observation of the source.
     *
     * @param offsets by consumer group
     * @param ends the ends of all topics of the mirror, read after the offsets
     */
    record Checkpoint(Map<String, Map<NamedPartition, Committed>> offsets, Map<TopicPartition, Long> ends) {}

    /** The copies in this cluster. */
    @FunctionalInterface
    interface Copies {

        /** A partition whose last stable offset is before its end; empty if there is none. */
        Optional<TopicPartition> lagging(Map<TopicPartition, Long> ends) throws IOException;
    }

    private static final Checkpoint NONE = new Checkpoint(Map.of(), Map.of());

    private Checkpoint covered = NONE;
    private @Nullable Checkpoint pending;
    private long count;
    private Checkpoint previous = NONE;

    /** By consumer group, the partitions whose offsets have decreased since the covered checkpoint. */
    private Map<String, Set<NamedPartition>> fallen = new HashMap<>();

    private Map<String, Set<NamedPartition>> fallenSincePending = new HashMap<>();

    /**
     * Processes the newest checkpoint; returns a lagging partition that keeps it from being covered, if there is one.
     */
    Optional<TopicPartition> advance(Checkpoint newest, Copies copies) throws IOException {
        observe(newest.offsets);
        var lagging = copies.lagging(newest.ends);
        if (lagging.isEmpty()) {
            covered = newest;
            fallen.clear();
            count++;
            waitFor(null);
            return lagging;
        }
        if (pending == null || !continues(newest, pending)) {
            waitFor(newest);
        } else if (copies.lagging(pending.ends).isEmpty()) {
            covered = pending;
            fallen = fallenSincePending;
            count++;
            waitFor(newest);
        }
        // A topic that was added to the mirror since, or is being copied again, can have earlier records too.
        var needed = new HashMap<>(newest.ends);
        needed.replaceAll((partition, end) -> Math.min(end, covered.ends.getOrDefault(partition, end)));
        if (copies.lagging(needed).isPresent()) {
            covered = NONE;
        }
        return lagging;
    }

    private void waitFor(@Nullable Checkpoint checkpoint) {
        pending = checkpoint;
        fallenSincePending = new HashMap<>();
    }

    /**
     * Records which offsets have decreased. Must be called for every observation, even if the source's end offsets
     * can't be read.
     */
    void observe(Map<String, Map<NamedPartition, Committed>> newest) {
        newest.forEach((group, offsets) -> offsets.forEach((partition, now) -> {
            var before = Stream.of(previous, pending, covered)
                    .filter(Objects::nonNull)
                    .flatMap(earlier -> Stream.ofNullable(
                            earlier.offsets.getOrDefault(group, Map.of()).get(partition)))
                    .findFirst();
            if (before.orElse(now).offset() > now.offset()) {
                fallen.computeIfAbsent(group, _ -> new HashSet<>()).add(partition);
                fallenSincePending.computeIfAbsent(group, _ -> new HashSet<>()).add(partition);
            }
        }));
        previous = new Checkpoint(newest, Map.of());
    }

    /**
     * Whether no end offset has decreased between two checkpoints. A partition that has left the mirror, or has lost
     * records at the source, may never reach its earlier end.
     */
    private static boolean continues(Checkpoint later, Checkpoint earlier) {
        return earlier.ends.entrySet().stream()
                .allMatch(end -> later.ends.getOrDefault(end.getKey(), -1L) >= end.getValue());
    }

    /** How many checkpoints have been covered. */
    long count() {
        return count;
    }

    /** The covered offsets of a consumer group. */
    Map<NamedPartition, Committed> of(String group) {
        var offsets = new HashMap<>(covered.offsets.getOrDefault(group, Map.of()));
        fallen.getOrDefault(group, Set.of()).forEach(partition -> offsets.put(partition, new Committed(partition, 0)));
        return offsets;
    }
}
