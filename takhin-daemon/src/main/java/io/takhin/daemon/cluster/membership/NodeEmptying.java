package io.takhin.daemon.cluster.membership;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.Optional;

/** Waits until the replicas of a node have moved to other nodes. */
public record NodeEmptying(
        RaftGroups groups, DataGroupLocations locations, MemberMonitor monitor, MetadataClient metadata) {

    /** Refuses to empty a node if no other node can take over its replicas. */
    void refuse(int id) {
        var control = metadata.control();
        var placed = control.placed().stream().filter(group -> group.has(id)).toList();
        if (!control.isPlaced()) {
            throw new TakhinException(AdminError.of(
                            ErrorCode.REFUSED, "every node of this cluster has all data, so node " + id + " keeps it")
                    .withHint("drain it without --data, or remove it with: takhin remove-server " + id));
        }
        int replicas =
                placed.stream().mapToInt(DataGroupPlacement::replicas).max().orElse(0);
        long others = groups.metadata().membership().voters().stream()
                .filter(voter -> voter.id() != id && monitor.alive(voter.id()) && !control.isEmptied(voter.id()))
                .count();
        if (others < replicas) {
            throw TakhinException.of(
                    ErrorCode.REFUSED,
                    "the data has " + replicas + " replicas, and only " + others + " other nodes can have them");
        }
    }

    /** Waits until a node has no replicas of data groups. */
    void await(int id, long deadline) {
        if (groups.signals()
                .await(() -> locations.hostedBy(id) == 0 ? Optional.of(id) : Optional.empty(), deadline)
                .isEmpty()) {
            throw new TakhinException(new AdminError(
                    ErrorCode.DEADLINE,
                    "node " + id + " still has replicas of " + locations.hostedBy(id)
                            + " data groups, which are being moved to other nodes",
                    true,
                    Applied.YES,
                    "run the same command again later, or allow more time with --timeout"));
        }
    }
}
