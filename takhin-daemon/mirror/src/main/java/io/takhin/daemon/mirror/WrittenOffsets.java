package io.takhin.daemon.mirror;

import io.takhin.common.model.PartitionId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The offsets of one consumer group that this node has last committed or found equal to those at the source, and when.
 * Thread-safe.
 *
 * <p>An offset that does not change must be committed again before it expires: the members that keep it at the source
 * are not here. That can overwrite a concurrent commit of a consumer that is not a member, so it is done rarely.
 */
final class WrittenOffsets {

    /** How many times an unchanged offset is committed again within its retention time. */
    private static final int RENEWALS = 10;

    private record Written(long offset, long atMs, boolean committed) {}

    private final Map<PartitionId, Written> written = new ConcurrentHashMap<>();

    /**
     * The offset last committed or found equal; empty if this node has seen none, or does not know the outcome of its
     * commit.
     */
    OptionalLong offset(PartitionId partition) {
        var last = written.get(partition);
        return last == null ? OptionalLong.empty() : OptionalLong.of(last.offset);
    }

    /**
     * Notes that an offset is equal to that at the source, and returns whether to commit it again.
     *
     * @param lastChance whether its topic is about to be promoted, so that an unknown age must count as old
     */
    boolean foundEqual(PartitionId partition, long offset, boolean lastChance, Duration retention, long nowMs) {
        var last = written.merge(
                partition, new Written(offset, nowMs, false), (old, found) -> old.offset == offset ? old : found);
        return (lastChance && !last.committed) || Math.abs(nowMs - last.atMs) >= retention.toMillis() / RENEWALS;
    }

    void committed(PartitionId partition, long offset, long nowMs) {
        written.put(partition, new Written(offset, nowMs, true));
    }

    void forget(Collection<PartitionId> partitions) {
        partitions.forEach(written::remove);
    }
}
