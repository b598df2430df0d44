package io.takhin.common.admin.cluster;

import io.takhin.common.admin.topic.Change;
import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method cluster.recover-partition. */
public final class ClusterRecoverPartition {

    private ClusterRecoverPartition() {}

    @Doc("A partition without an intact replica.")
    public record Request(
            @Doc("The topic's name.") String topic,
            @Doc("The partition's number.") int partition,

            @Doc("Whether to determine the loss without changing anything.")
            boolean dryRun,

            @Doc("The loss that a dry run has shown; the request is refused if it would lose more. Absent for none.")
            @Nullable
            Loss accepted) {}

    @Doc("The result. Unless it is a dry run or unchanged, the partition is online.")
    public record Reply(
            @Doc("Unchanged if no reachable replica is damaged.")
            Change change,

            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The topic's name.") String topic,
            @Doc("The partition's number.") int partition,
            @Doc("What is discarded.") Loss loss,

            @Doc("The ids of the nodes with a replica that did not answer; they may have the lost records.")
            List<String> unreachable) {

        /** Copies the list. */
        public Reply {
            unreachable = List.copyOf(unreachable);
        }
    }

    @Doc("What the recovery of a partition discards.")
    public record Loss(
            @Doc("The number of offsets without a valid batch. In a compacted topic, not all of them had a record.")
            long lostOffsets,

            @Doc("Those offsets, in at most 10,000 ranges; the last one spans all further ones.")
            List<LostRange> ranges,

            @Doc("The number of offsets whose batches are kept because of their own CRC, which omits the offset.")
            long unverifiedOffsets,

            @Doc("The number of transactions whose records are discarded because their outcome is lost.")
            int lostTransactions,

            @Doc("Keys that were deleted before this offset may have a value again, from another replica; 0 if none.")
            long revivedBefore) {

        /** Copies the list. */
        public Loss {
            ranges = List.copyOf(ranges);
        }
    }

    @Doc("Consecutive lost offsets.")
    public record LostRange(
            @Doc("The first one.") long first,
            @Doc("The last one.") long last) {}
}
