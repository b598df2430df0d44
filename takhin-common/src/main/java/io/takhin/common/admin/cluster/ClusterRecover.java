package io.takhin.common.admin.cluster;

import io.takhin.common.admin.topic.Change;
import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method cluster.recover. */
public final class ClusterRecover {

    private ClusterRecover() {}

    @Doc("Takes the next step of a recovery. Repeat it while the state is running, also after the node has restarted.")
    public record Request(
            @Doc("Whether to determine the plan without changing anything.")
            boolean dryRun,

            @Doc("The plan of an earlier reply; no step loses more. Absent for none.") @Nullable
            Plan accepted) {}

    @Doc("How far a recovery is.")
    public enum State {
        @Doc("Every Raft group has a majority and a leader.")
        RECOVERED,
        @Doc("The next step needs a plan that was not accepted, or this is a dry run.")
        PLANNED,
        @Doc("The rest of the accepted plan no longer applies. Repeat the request with the plan of this reply.")
        WITHDRAWN,
        @Doc("A step was taken, or the recovery waits for something.")
        RUNNING
    }

    @Doc("The state of the recovery.")
    public record Reply(
            @Doc("How far it is.") State state,
            @Doc("Whether this request took a step.") Change change,

            @Doc("What it does or waits for; empty if nothing.")
            String step,

            @Doc("What is left to discard; it lists partitions only in the state planned. In the state withdrawn,"
                    + " what was already discarded.")
            Plan plan,

            @Doc("Up to 1,000 partitions without an intact replica, for cluster.recover-partition.")
            List<Partition> damaged,

            @Doc("Whether retention and compaction pause until health.acknowledge.")
            boolean deletionPaused,

            @Doc("Whether any recovery has yet to be acknowledged.")
            boolean unacknowledged) {}

    @Doc("What a recovery discards.")
    public record Plan(
            @Doc("The ids of the nodes that answer and continue.")
            List<String> survivors,

            @Doc("The ids of the nodes that are removed from the cluster.")
            List<String> lostNodes,

            @Doc("The log with which the metadata continues; absent if it has its quorum.") @Nullable
            MetadataLog metadata,

            @Doc("The data groups that have lost their majority.")
            List<LostDataGroup> groups) {

        /** The plan of a cluster that has lost nothing. */
        public static final Plan NONE = new Plan(List.of(), List.of(), null, List.of());

        /**
         * Whether the plan lists a directory with a partition's records on a survivor that has no replica of the
         * partition.
         */
        public boolean hasCopies() {
            return groups.stream().flatMap(group -> group.partitions.stream()).anyMatch(end -> !end.copies.isEmpty());
        }

        /** Whether the plan may discard data, because it recovers the metadata group or abandons a data group. */
        public boolean loses() {
            return metadata != null || !groups.isEmpty();
        }

        /**
         * Whether this plan loses no more than an accepted one. It must recover only Raft groups that the accepted plan
         * recovers too. Each data group for which the accepted plan names a node must continue from that node, with no
         * more damaged replicas.
         */
        public boolean keepsAllOf(Plan accepted) {
            return (metadata == null || accepted.metadata != null)
                    && groups.stream()
                            .allMatch(group -> accepted.groups.stream()
                                    .anyMatch(other -> other.group.equals(group.group)
                                            && (other.node == null
                                                    || (other.node.equals(group.node)
                                                            && group.damagedCount <= other.damagedCount))));
        }
    }

    @Doc("The newest log of the metadata group. Later changes of topics, configs and ACLs are lost.")
    public record MetadataLog(
            @Doc("The id of its node.") String node,
            @Doc("The index of its last entry.") long index,

            @Doc("The highest recovery epoch among the survivors.")
            int epoch,

            @Doc("Whether its node is a learner, which becomes a voter.")
            boolean promoted) {}

    @Doc("A data group that is replaced by a new one.")
    public record LostDataGroup(
            @Doc("Its name.") String group,

            @Doc("The id of the node with its newest log; absent if no node has one, so that all its records are lost.")
            @Nullable
            String node,

            @Doc("The number of its partitions.") int partitionCount,

            @Doc("The number of those whose surviving replica is known to be damaged or incomplete.")
            int damagedCount,

            @Doc("Its partitions, at most 1,000 in the whole plan.")
            List<PartitionEnd> partitions) {}

    @Doc("Where a partition continues.")
    public record PartitionEnd(
            @Doc("The topic's name.") String topic,
            @Doc("The partition's number.") int partition,
            @Doc("Records from this offset on may be lost.") long endOffset,

            @Doc("Whether the surviving replica is known to lack earlier records too.")
            boolean damaged,

            @Doc("Up to three directories with its records on each survivor that has no replica of it.")
            List<Copy> copies) {}

    @Doc("Segments of an earlier replica. The recovery does not use them, and keeps them in logs/.trash.")
    public record Copy(
            @Doc("The id of the node.") String node,
            @Doc("Where they are now.") String directory) {}

    @Doc("A partition.")
    public record Partition(
            @Doc("The topic's name.") String topic,
            @Doc("Its number.") int partition) {

        /** The maximum number of damaged partitions in a reply. */
        public static final int LISTED_MAX = 1000;
    }
}
