package io.takhin.daemon.kafka.mirror;

import io.takhin.common.model.PartitionId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** The offsets that this node has last committed for one consumer group, and when. Not thread-safe. */
final class WrittenOffsets {

    private record Written(long offset, long atMs) {}

    private final Map<PartitionId, Written> written = new HashMap<>();

    /** Empty if this node has committed none, or does not know the outcome. */
    OptionalLong offset(PartitionId partition) {
        var last = written.get(partition);
        return last == null ? OptionalLong.empty() : OptionalLong.of(last.offset);
    }

    /**
     * Whether an offset was committed within the last tenth of its retention. Otherwise it must be committed again even
     * if it has not changed: the members that keep it at the source are not here.
     */
    boolean isFresh(PartitionId partition, long offset, Duration retention, long nowMs) {
        var last = written.get(partition);
        return last != null && last.offset == offset && Math.abs(nowMs - last.atMs) < retention.toMillis() / 10;
    }

    void put(PartitionId partition, long offset, long nowMs) {
        written.put(partition, new Written(offset, nowMs));
    }

    void forget(Collection<PartitionId> partitions) {
        partitions.forEach(written::remove);
    }
}
