package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.replica.DataCommand.ForgetProducers;
import io.takhin.daemon.core.replica.DataCommand.ShrinkProducers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule for forgetting producers. A partition remembers a producer for the configured expiry after its last append,
 * under memory pressure for at least {@link #IDLE_MIN}, and always while its transaction is open.
 *
 * <p>All times are in ms since the epoch, by the leader's clock, and are stored without rounding. The timestamps of
 * records play no part. The functions are pure. They estimate sizes from a sample, but the bound on the time is exact.
 */
public final class ProducerExpiry {

    /** Longer than the default delivery timeouts of the Java client (2 minutes) and librdkafka (5 minutes). */
    public static final Duration IDLE_MIN = Duration.ofMinutes(15);

    private static final int SAMPLES = 4096;

    private ProducerExpiry() {}

    /** A sampled producer, which represents this many bytes of similar producers. */
    private record Sample(ProducerState state, long bytes) {}

    /** The command that makes a data group forget its expired producers; empty if it has none. */
    public static Optional<ForgetProducers> expired(DataGroupImage group, Duration expiry, long nowMs) {
        return forget(group, nowMs - expiry.toMillis());
    }

    /**
     * The command that frees about {@code bytes} when all of these data groups apply it, the longest idle producers
     * first. It frees less if the remaining producers have not been idle for long enough.
     *
     * @param bytesMin the result is empty if less can be freed
     */
    public static Optional<ForgetProducers> oldest(
            Collection<DataGroupImage> groups, long bytes, long bytesMin, long nowMs) {
        long idleBeforeMsMax = nowMs - IDLE_MIN.toMillis();
        var idle = sample(groups).stream()
                .filter(sample -> PackedState.isIdle(PackedState.of(sample.state), idleBeforeMsMax))
                .sorted(Comparator.comparingLong(sample -> sample.state.lastSeenMs()))
                .toList();
        long freed = 0;
        for (var sample : idle) {
            freed += sample.bytes;
            if (freed >= bytes) {
                return Optional.of(new ForgetProducers(sample.state.lastSeenMs() + 1));
            }
        }
        return freed > bytesMin ? Optional.of(new ForgetProducers(idleBeforeMsMax)) : Optional.empty();
    }

    /**
     * The command that shrinks the producers of these data groups; empty unless the producers that it would change
     * occupy more than {@code bytesMin}.
     */
    public static Optional<ShrinkProducers> shrink(
            Collection<DataGroupImage> groups, int batchesMax, long bytesMin, long nowMs) {
        // The margin keeps the last-seen time of appends that are proposed after this moment, but before the command.
        var command = new ShrinkProducers(batchesMax, nowMs + IDLE_MIN.toMillis());
        long changed = sample(groups).stream()
                .filter(sample -> !sample.state
                        .shrunk(command.batchesMax(), command.lastSeenMsMax())
                        .equals(sample.state))
                .mapToLong(Sample::bytes)
                .sum();
        return changed > bytesMin ? Optional.of(command) : Optional.empty();
    }

    private static Optional<ForgetProducers> forget(DataGroupImage group, long idleBeforeMs) {
        return tables(group).anyMatch(table -> table.anyIdleSince(idleBeforeMs))
                ? Optional.of(new ForgetProducers(idleBeforeMs))
                : Optional.empty();
    }

    private static Stream<ProducerTable> tables(DataGroupImage group) {
        return group.partitions().map(id -> group.producers(id).byId());
    }

    private static List<Sample> sample(Collection<DataGroupImage> groups) {
        var tables = groups.stream().flatMap(ProducerExpiry::tables).toList();
        long step = Math.max(1, tables.stream().mapToLong(ProducerTable::size).sum() / SAMPLES);
        var samples = new ArrayList<Sample>();
        var seen = new long[1];
        for (var table : tables) {
            table.forEachPacked(packed -> {
                // Samples by a hash of the position. Taking every n-th producer would always pick the same producer if
                // every partition has n of them.
                if (((++seen[0] * 0x9E3779B97F4A7C15L) >>> 24) % step == 0) {
                    // The producer's id and the length of its state take at least a byte each.
                    samples.add(new Sample(PackedState.read(packed), step * (packed.remaining() + 2)));
                }
            });
        }
        return samples;
    }
}
