package io.takhin.daemon.cluster.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.group.MetadataLease;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.group.StartupCatchUp;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.port.log.RemovalRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RemovalRule} of a cluster: removed records may be deleted from the disk only while the node has current
 * metadata, sees a leader of their partition, and knows of no recovery that has yet to be acknowledged. A recovery
 * waits for the {@link MetadataLease} of the lost nodes, so whatever a survivor has when the plan is shown stays until
 * the acknowledgement.
 */
public record LastCopies(RaftGroups groups, StartupCatchUp catchUp, DataGroupLocations locations)
        implements RemovalRule {

    @Override
    public Need of(@Nullable PartitionId partition) {
        if (!hasCurrentMetadata()) {
            return Need.MAY_BE_LAST_COPY;
        }
        var image = groups.image();
        if (DeletionPause.keepsCopies(image)) {
            return Need.KEPT;
        }
        boolean served = partition == null
                ? image.control().placed().stream()
                        .allMatch(group -> locations.leader(group.group()).isPresent())
                : image.groupOf(partition)
                        .map(number -> isServed(number, partition))
                        .orElse(true);
        return served ? Need.SPARE : Need.MAY_BE_LAST_COPY;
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
    public boolean mayExist(TopicId topic) {
        return !hasCurrentMetadata() || groups.image().topic(topic).isPresent();
    }

    private boolean hasCurrentMetadata() {
        return !catchUp.lagging().contains(RaftGroupIds.METADATA)
                && !groups.lease().hasExpired();
    }
}
