package io.takhin.daemon.memory;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.ProducerExpiry;
import io.takhin.daemon.core.replica.Producers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the memory for the producers that the data groups of a node remember. Every replica remembers the same ones,
 * so memory is freed by commands, and committed entries are always applied. If {@link ProducerExpiry} does not let
 * enough producers be forgotten, new ones are refused with a retriable error before they are proposed. Thread-safe.
 */
public final class ProducerMemory {

    /** How often the callers of {@link #relief} check the usage. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /** The message for clients and for the health report while the memory is full. */
    public static final String DELAYED = "new producers are delayed because those of the last "
            + ProducerExpiry.IDLE_MIN.toMinutes()
            + " minutes fill the memory; reuse producers, or give all nodes a larger heap (-Xmx in TAKHIN_JAVA_OPTS)";

    /** From this usage on, idle producers are forgotten early. It is below the usage that causes a health warning. */
    private static final int PRESSURE_PERCENT = 65;

    /** The usage that forgetting idle producers aims for, if enough of them are idle. */
    private static final int TARGET_PERCENT = 60;

    /** A command copies the state of all producers, so it must affect at least this much of the limit. */
    private static final int WORTHWHILE_PERCENT = 1;

    /** Kafka remembers the offsets of this many batches of a producer. */
    private static final int BATCHES_IN_KAFKA = 5;

    private final StateLimit limit;
    private final Supplier<List<DataGroupImage>> groups;
    private final LongSupplier nanos;
    private final ProducerAdmission admission;
    private volatile Map<Integer, Integer> followerPercents = Map.of();

    /** Counts the producers in the newest images of the node's data groups; {@code nanos} is the monotonic time. */
    public ProducerMemory(StateLimit limit, Supplier<List<DataGroupImage>> groups, LongSupplier nanos) {
        this.limit = limit;
        this.groups = groups;
        this.nanos = nanos;
        this.admission = new ProducerAdmission(nanos.getAsLong());
        limit.count(() -> usedBytes(groups.get()), () -> 1);
    }

    private static long usedBytes(List<DataGroupImage> groups) {
        long packed = groups.stream().mapToLong(DataGroupImage::producerBytes).sum();
        // The tree and the headers of the pages take about an eighth more.
        return packed + packed / 8;
    }

    /** This node's usage in percent of its limit, which it reports to the leaders of its data groups. */
    public int usedPercent() {
        return (int) (100 * usedBytes(groups.get()) / limit.bytesMax());
    }

    /**
     * Sets the highest {@link #usedPercent} among the other reachable replicas of each data group, by its number. They
     * may have a smaller heap or other data groups, and can't refuse what is committed.
     */
    public void followersUse(Map<Integer, Integer> percents) {
        followerPercents = Map.copyOf(percents);
    }

    /**
     * The commands that free memory if all data groups of this node apply them; none without memory pressure.
     *
     * @param nowMs the time, in ms since the epoch
     */
    public List<DataCommand> relief(long nowMs) {
        return relief(groups.get(), limit.bytesMax(), nowMs);
    }

    /**
     * The commands that free memory in one data group that this node leads, based on the usage of its fullest replica.
     */
    public List<DataCommand> relief(DataGroupImage group, long nowMs) {
        double usage = Math.max((double) usedBytes(groups.get()) / limit.bytesMax(), followerPercent(group) / 100.0);
        // Each data group frees memory in proportion to what it uses.
        return usage == 0 ? List.of() : relief(List.of(group), Math.round(usedBytes(List.of(group)) / usage), nowMs);
    }

    private static List<DataCommand> relief(List<DataGroupImage> groups, long bytesMax, long nowMs) {
        var commands = new ArrayList<DataCommand>();
        long used = usedBytes(groups);
        long worthwhile = bytesMax * WORTHWHILE_PERCENT / 100;
        if (used > bytesMax * PRESSURE_PERCENT / 100) {
            ProducerExpiry.oldest(groups, used - bytesMax * TARGET_PERCENT / 100, worthwhile, nowMs)
                    .ifPresent(commands::add);
        }
        if (used >= bytesMax * StateLimit.NEW_PERCENT / 100) {
            // Remembered producers are never refused, so only shrinking their state bounds its growth.
            int batchesMax = used > bytesMax ? 1 : BATCHES_IN_KAFKA;
            ProducerExpiry.shrink(groups, batchesMax, worthwhile, nowMs).ifPresent(commands::add);
        }
        return commands;
    }

    private int followerPercent(DataGroupImage group) {
        return followerPercents.getOrDefault(group.group(), 0);
    }

    /** Why a client's batches can't be proposed yet. Callers must pass the batches of a connection in order. */
    public Optional<Rejection> refusal(DataGroupImage group, PartitionId partition, ByteBuffer batches) {
        var known = group.producers(partition).byId();
        for (var batch : BatchHeader.readAll(batches)) {
            if (batch.idempotent() && !known.containsKey(batch.producerId())) {
                boolean hasRoom = known.packedBytes() < Producers.FEW_BYTES
                        || (!limit.isFull() && followerPercent(group) < StateLimit.NEW_PERCENT);
                if (!admission.admits(partition, batch, hasRoom, nanos.getAsLong())) {
                    limit.refused("a new producer");
                    return Optional.of(new Rejection(Rejection.Reason.TOO_MANY_PRODUCERS, DELAYED));
                }
            }
        }
        return Optional.empty();
    }
}
