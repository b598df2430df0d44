package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.raft.peer.RecoveryEpoch;
import java.util.List;

/** What the node that leads a recovery requests from the survivors. The names are part of the wire format. */
public sealed interface RecoveryQuery {

    /** Requests the node's survey of its Raft logs. */
    record Survey() implements RecoveryQuery {}

    /** Requests the first partitions of a data group, according to the end of the node's metadata log. */
    record Partitions(int group, int countMax) implements RecoveryQuery {}

    /** Requests the minimum end offsets with which the partitions of a data group would continue on the node. */
    record EndOffsets(int group, List<PartitionId> partitions) implements RecoveryQuery {}

    /** Requests the directories in which the node has records of these partitions. */
    record Copies(List<PartitionId> partitions) implements RecoveryQuery {}

    /** Makes the node store its part in a recovery and restart, if it is still in the epoch {@code from}. */
    record Switch(RecoveryEpoch from, PendingRecovery recovery) implements RecoveryQuery {}
}
