package io.takhin.daemon.cluster.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.PartitionMoves;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the partition logs of a node that no data group will delete. A log is deleted with the replica of its data
 * group. But a node that was away while partitions were split off, and moved to other nodes, never has a replica of
 * their new group. One thread at a time uses an instance.
 */
public final class LeftoverLogs {

    /** The logs that the last search found unclaimed. */
    private Set<PartitionId> suspects = Set.of();

    /**
     * Returns the logs to delete: those that neither the metadata nor a replica on this node has claimed in this search
     * and the previous one. Two searches are required so that a copy that has just begun is not mistaken for a
     * leftover.
     *
     * @param groups the data groups with a replica on this node
     * @param hasLog whether this node has a log of a partition
     */
    public List<PartitionId> find(
            MetadataImage metadata, int node, List<DataGroupImage> groups, Predicate<PartitionId> hasLog) {
        var hosted = groups.stream().map(DataGroupImage::group).collect(Collectors.toSet());
        var moves = new PartitionMoves(metadata);
        var before = suspects;
        suspects = metadata.topics().stream()
                .filter(_ -> !metadata.control().placement().isSplitting())
                .flatMap(TopicState::partitions)
                .filter(id -> moves.placement(id)
                        .filter(group -> !group.has(node) && !hosted.contains(group.group()))
                        .isPresent())
                .filter(id -> groups.stream().noneMatch(group -> group.has(id)))
                .filter(hasLog)
                .collect(Collectors.toSet());
        return suspects.stream().filter(before::contains).toList();
    }
}
