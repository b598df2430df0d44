package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reports where partitions are moving, according to one image of the metadata. Immutable. */
public final class PartitionMoves {

    private final MetadataImage image;
    private final Map<PartitionId, ReplicaTarget> requested;

    /** Indexes the requested moves. Callers should therefore reuse an instance for many partitions. */
    public PartitionMoves(MetadataImage image) {
        this.image = image;
        this.requested = RequestedMove.byPartition(image.control().placement().requested());
    }

    /** The metadata. */
    public MetadataImage image() {
        return image;
    }

    /** The placement of a partition's data group; empty on a standalone node. */
    public Optional<DataGroupPlacement> placement(PartitionId id) {
        return image.groupOf(id).flatMap(image.control()::placed);
    }

    /** The replicas that were requested for a partition whose move has not begun yet. */
    public Optional<ReplicaTarget> requested(PartitionId id) {
        return Optional.ofNullable(requested.get(id));
    }

    /**
     * The lowest present or requested replication factor among the partitions of a topic; empty unless it is below
     * {@code replicas}.
     */
    public Optional<Integer> factorBelow(TopicState topic, int replicas) {
        var placed = Set.copyOf(topic.groups()).stream()
                .flatMap(group -> image.control().placed(group).stream())
                .map(DataGroupPlacement::replicas);
        var waiting = topic.partitions().flatMap(id -> requested(id).stream()).map(ReplicaTarget::replicas);
        return Stream.concat(placed, waiting).filter(each -> each < replicas).min(Integer::compare);
    }

    /**
     * The nodes that a partition is moving to, or waiting to move to, the preferred leader first; empty if it stays.
     * While a change of the replication factor is pending, no nodes are chosen yet, and the current nodes are returned.
     *
     * @param now the nodes that have a replica of the partition, sorted; empty if they are unknown
     */
    public Optional<List<Integer>> destination(PartitionId id, List<Integer> now) {
        var placed = placement(id).map(group -> group.ordered(group.nodes()));
        return requested(id)
                .flatMap(target -> target.nodes().isEmpty() ? placed : Optional.of(target.nodes()))
                .or(() -> placed.filter(
                        nodes -> !now.isEmpty() && !Set.copyOf(nodes).equals(Set.copyOf(now))));
    }
}
