package io.takhin.daemon.mirror;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.mirror.SourceCluster.Bound;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/** The first and last offsets of mirrored partitions, cached for one update of committed offsets. Thread-safe. */
final class CopyBounds {

    private final MirrorPorts ports;
    private final SourceLayout layout;
    private final Map<PartitionId, Long> ends = new ConcurrentHashMap<>();
    private final Map<PartitionId, Long> starts = new ConcurrentHashMap<>();
    private final Map<NamedPartition, Long> sourceStarts = new ConcurrentHashMap<>();

    CopyBounds(MirrorPorts ports, SourceLayout layout) {
        this.ports = ports;
        this.layout = layout;
    }

    /** The end offset of the copy. Returns a cached, possibly earlier end if that already reaches {@code offset}. */
    long end(PartitionId id, long offset) throws IOException {
        long end = ends.getOrDefault(id, -1L);
        return end >= offset ? end : ends.merge(id, ports.end(id), Math::max);
    }

    /** The start of the copy. */
    long start(PartitionId id) throws IOException {
        var known = starts.get(id);
        return known != null ? known : starts.merge(id, ports.start(id), Math::max);
    }

    /** The start of a partition at the source. The calling thread must own the client. */
    long sourceStart(SourceCluster source, NamedPartition partition) throws IOException {
        var known = sourceStarts.get(partition);
        if (known != null) {
            return known;
        }
        var leader = layout.topic(partition.topic()).leader(partition.partition());
        var found = source.offsets(
                leader.address(),
                Map.of(new TopicPartition(partition.topic(), partition.partition()), leader.epoch()),
                Bound.START);
        return sourceStarts.merge(partition, found.values().iterator().next(), Math::max);
    }
}
