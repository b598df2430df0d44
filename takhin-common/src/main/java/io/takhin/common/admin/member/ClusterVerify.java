package io.takhin.common.admin.member;

import io.takhin.common.json.Doc;
import java.util.List;

/** Method cluster.verify. */
public final class ClusterVerify {

    private ClusterVerify() {}

    @Doc("No parameters.")
    public record Request() {}

    @Doc("Whether all replicas are equal.")
    public record Reply(
            @Doc("Whether all replicas have answered, and are intact and equal.")
            boolean identical,

            @Doc("Each Raft group.") List<Verified> groups) {}

    @Doc("The replicas of one Raft group.")
    public record Verified(
            @Doc("The group: metadata, or data-N.") String group,

            @Doc("The log index of the comparison.") long index,

            @Doc("Bytes of records read from each replica.") long bytes,

            @Doc("The replicas by node.") List<Replica> replicas) {}

    @Doc("One replica.")
    public record Replica(
            @Doc("The node's id.") String node,

            @Doc("The hash of its content; empty if it did not answer.")
            String hash,

            @Doc("Whether it is intact and equals a majority of the compared replicas.")
            boolean same,

            @Doc("Where it differs or why it was not compared; empty if it is equal.")
            String problem) {

        /** A replica with any number of problems, of which the first is shown. */
        public static Replica of(int node, String hash, List<String> problems) {
            var count = problems.size() > 1 ? problems.size() + " problems, first: " : "";
            return new Replica(
                    String.valueOf(node),
                    hash,
                    problems.isEmpty(),
                    problems.isEmpty() ? "" : count + problems.getFirst());
        }
    }
}
