package io.takhin.daemon.cluster.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.Listings;
import io.takhin.daemon.cluster.group.MetadataLease;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.StartupCatchUp;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.log.RemovalRule;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster knows about the other copies of a node's records. Removed records may be deleted from the disk only
 * while the node has current metadata, sees a leader of their partition, and knows of no recovery that has yet to be
 * acknowledged. A recovery waits for the {@link MetadataLease} of the lost nodes, so whatever a survivor has when the
 * plan is shown stays until the acknowledgement.
 *
 * @param mayHaveLostEntries whether the partition logs may have the last copy of entries that a Raft log has lost
 */
public record LastCopies(
        RaftGroups groups, StartupCatchUp catchUp, DataGroupLocations locations, BooleanSupplier mayHaveLostEntries)
        implements RemovalRule, Listings {

    @Override
    public RecoveryNeed of(@Nullable PartitionId partition) {
        var image = groups.image();
        if (mayHaveLostEntries.getAsBoolean() || (hasCurrentMetadata() && DeletionPause.keepsCopies(image))) {
            return RecoveryNeed.KEPT;
        }
        boolean served = hasCurrentMetadata()
                && (partition == null
                        ? image.control().placed().stream()
                                .allMatch(
                                        group -> locations.leader(group.group()).isPresent())
                        : image.groupOf(partition)
                                .map(number -> isServed(number, partition))
                                .orElse(true));
        return served ? RecoveryNeed.SPARE : RecoveryNeed.MAY_BE_LAST_COPY;
    }

    /**
     * Whether a partition has a leader whose replica is online. This node counts as such a leader even if its replica
     * is offline, because it repairs the replica from its Raft log and may need the disk space for that.
     */
    private boolean isServed(int group, PartitionId partition) {
        return locations
                .leader(group)
                .filter(leader -> leader.id() == groups.metadata().nodeId()
                        || locations
                                .offline(group, partition, List.of(leader.id()))
                                .isEmpty())
                .isPresent();
    }

    @Override
    public LogClaims.Listing listing(PartitionId partition) {
        if (!hasCurrentMetadata()) {
            return LogClaims.Listing.EXPECTED;
        }
        var image = groups.image();
        return image.groupOf(partition)
                .map(number -> groups.data(number).isPresent()
                                || image.control()
                                        .placed(number)
                                        .filter(group ->
                                                group.has(groups.metadata().nodeId()))
                                        .isPresent()
                        ? LogClaims.Listing.EXPECTED
                        : LogClaims.Listing.MOVED)
                .orElse(LogClaims.Listing.UNKNOWN);
    }

    @Override
    public int epoch() {
        return groups.image().control().recovery().epoch();
    }

    @Override
    public int history(PartitionId partition) {
        return groups.image()
                .topic(partition.topicId())
                .filter(topic -> partition.partition() < topic.partitionCount())
                .map(topic -> topic.generation(partition.partition()))
                .orElse(Generation.FIRST)
                .history();
    }

    private boolean hasCurrentMetadata() {
        return !catchUp.lagging().contains(RaftGroupIds.METADATA)
                && !groups.lease().hasExpired();
    }
}
