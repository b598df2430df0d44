package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import java.util.List;

@Doc("The health of the cluster.")
public record Health(
        @Doc("Whether the cluster is healthy.") boolean healthy,
        @Doc("Whether the answering node is ready.") boolean ready,

        @Doc("How many more voters the cluster can lose, whichever they are, without losing a quorum.")
        int tolerance,

        @Doc("The number of voters.") int voters,
        @Doc("The number of reachable voters.") int alive,
        @Doc("The problems; empty when healthy.") List<Reason> reasons,
        @Doc("The feature level of the cluster.") int featureLevel,
        @Doc("What each node runs.") List<NodeRelease> nodes) {

    /** Copies the lists. */
    public Health {

        reasons = List.copyOf(reasons);
        nodes = List.copyOf(nodes);
    }

    @Doc("No parameters.")
    public record Request() {}

    @Doc("A problem.")
    public record Reason(
            @Doc("A code for scripts, such as no-leader, not-ready, node-down, probe-failed, listener-mismatch,"
                    + " transaction-overdue, storage-failed, replica-offline or entry-skipped.")
            String code,

            @Doc("A message.") String message) {}
}
