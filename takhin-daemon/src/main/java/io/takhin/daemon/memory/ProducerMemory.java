package io.takhin.daemon.memory;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.ProducerEviction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Limits the memory for the producers that the data groups of a node remember. Every replica remembers the same ones,
 * so a leader proposes their eviction, and committed entries are always applied. Thread-safe.
 *
 * <p>Eviction keeps the usage below the level at which the health warns. Producers are refused only if eviction fails,
 * and then only by partitions that have many.
 */
public final class ProducerMemory {
    /** From this usage on, idle producers are evicted. */
    private static final int EVICT_PERCENT = 65;

    /** The usage after an eviction. */
    private static final int TARGET_PERCENT = 60;

    /** A partition accepts new producers up to this size whatever the others use. */
    private static final int PARTITION_BYTES_MIN = 1 << 10;

    private final StateLimit limit;
    private final Supplier<List<DataGroupImage>> groups;

    /** Counts the producers in the newest images of the node's data groups. */
    public ProducerMemory(StateLimit limit, Supplier<List<DataGroupImage>> groups) {
        this.limit = limit;
        this.groups = groups;
        limit.count(this::usedBytes, () -> 1);
    }

    private long usedBytes() {
        return groups.get().stream().mapToLong(DataGroupImage::producerBytes).sum();
    }

    /**
     * The command for the data groups that this node leads if producers must be evicted now. Reads all producers then.
     */
    public Optional<DataCommand.EvictProducers> eviction() {
        long used = usedBytes();
        return used <= limit.bytesMax() / 100 * EVICT_PERCENT
                ? Optional.empty()
                : ProducerEviction.plan(groups.get(), used - limit.bytesMax() / 100 * TARGET_PERCENT);
    }

    /** Why a client's batches can't be proposed: they have a new producer, and there is no memory for it. */
    public Optional<Rejection> refusal(DataGroupImage group, PartitionId partition, ByteBuffer batches) {
        if (group.producerBytes(partition) < PARTITION_BYTES_MIN || limit.allows(0, false)) {
            return Optional.empty();
        }
        var known = group.producers(partition).byId();
        if (BatchHeader.readAll(batches).stream()
                .allMatch(batch -> !batch.idempotent() || known.containsKey(batch.producerId()))) {
            return Optional.empty();
        }
        limit.refused("a new producer");
        return Optional.of(new Rejection(
                Rejection.Reason.POLICY_VIOLATION,
                "the partitions remember too many producers that can't be evicted; use fewer, or try again later"));
    }

    /**
     * The command that makes a data group forget its expired producers; empty if it has none.
     *
     * @param nowMs the time, in ms since the epoch
     */
    public Optional<DataCommand.ForgetProducers> expired(DataGroupImage group, Duration expiry, long nowMs) {
        long before = nowMs - expiry.toMillis();
        return group.partitions().anyMatch(id -> group.producers(id).anySilentSince(before))
                ? Optional.of(new DataCommand.ForgetProducers(before))
                : Optional.empty();
    }
}
