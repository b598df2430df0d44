package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

@Doc("The health of the cluster.")
public record Health(
        @Doc("Whether the cluster is healthy.") boolean healthy,
        @Doc("Whether the answering node is ready.") boolean ready,

        @Doc("How many more nodes the cluster can lose, whichever they are, before the metadata or a partition"
                + " loses its quorum.")
        int tolerance,

        @Doc("The number of voters in the metadata group.") int voters,
        @Doc("The number of reachable voters.") int alive,
        @Doc("The errors; empty when healthy.") List<Reason> reasons,
        @Doc("The feature level of the cluster.") int featureLevel,
        @Doc("What each node runs.") List<NodeRelease> nodes,

        @Doc("Problems that don't make the cluster unhealthy, such as rack-loss; absent if there are none.") @Nullable
        List<Reason> warnings,

        @Doc("The ids of the nodes with a replica that is not in sync or is still being copied; absent if there are"
                + " no such nodes and no problems.")
        @Nullable
        List<String> lagging,

        @Doc("Only in the output of takhin health with --acknowledge or a similar option: whether that has changed"
                + " anything.")
        @Nullable
        Boolean changed,

        @Doc("What limits the tolerance, if that is the replication factor of some topics.") @Nullable
        Reason limit) {

    /** Copies the lists. */
    public Health {

        reasons = List.copyOf(reasons);
        nodes = List.copyOf(nodes);
    }

    /** The health of a cluster without warnings, for which it is unknown which nodes lag. */
    public Health(
            boolean healthy,
            boolean ready,
            int tolerance,
            int voters,
            int alive,
            List<Reason> reasons,
            int featureLevel,
            List<NodeRelease> nodes) {
        this(healthy, ready, tolerance, voters, alive, reasons, featureLevel, nodes, null, null, null, null);
    }

    /** The errors, followed by the warnings. */
    public List<Reason> problems() {
        return warnings == null
                ? reasons
                : Stream.concat(reasons.stream(), warnings.stream()).toList();
    }

    /** A copy with other reasons and warnings. */
    public Health with(List<Reason> newReasons, @Nullable List<Reason> newWarnings) {
        return new Health(
                healthy && newReasons.isEmpty(),
                ready,
                tolerance,
                voters,
                alive,
                newReasons,
                featureLevel,
                nodes,
                newWarnings,
                lagging,
                changed,
                limit);
    }

    /** A copy with another description of what limits the tolerance. */
    public Health limitedBy(@Nullable Reason newLimit) {
        return new Health(
                healthy,
                ready,
                tolerance,
                voters,
                alive,
                reasons,
                featureLevel,
                nodes,
                warnings,
                lagging,
                changed,
                newLimit);
    }

    /** A copy for the output of {@code health --acknowledge}, which says whether the option has changed anything. */
    public Health acknowledged(boolean hasChanged) {
        return new Health(
                healthy,
                ready,
                tolerance,
                voters,
                alive,
                reasons,
                featureLevel,
                nodes,
                warnings,
                lagging,
                hasChanged,
                limit);
    }

    @Doc("No parameters.")
    public record Request() {}

    @Doc("A problem.")
    public record Reason(
            @Doc("A code for scripts, such as node-down; docs/reference/problems.md lists all.")
            String code,

            @Doc("A message.") String message,

            @Doc("What to do about problems with this code.")
            String nextStep,

            @Doc("The topics that the message names; absent if that is unknown.") @Nullable
            List<String> topics) {

        /** Whether this reason is an occurrence of the given problem. */
        public boolean is(Problem problem) {
            return code.equals(problem.code());
        }

        /**
         * The kind of problem; empty for a code from a later release, which callers treat as an error that delays
         * restarts.
         */
        public Optional<Problem> problem() {
            return Problem.of(code);
        }

        /** Whether it leaves the cluster healthy. */
        public boolean isWarning() {
            return problem().filter(Problem::isWarning).isPresent();
        }

        /** A copy with another message, which must name no additional topics. */
        public Reason with(String newMessage) {
            return new Reason(code, newMessage, nextStep, topics);
        }

        /** A copy whose message begins with the node that has the problem. */
        public Reason on(int nodeId) {
            return with(prefix(nodeId) + message);
        }

        /** Whether this reason is a result of {@link #on} for this node. */
        public boolean isOn(int nodeId) {
            return message.startsWith(prefix(nodeId));
        }

        private static String prefix(int nodeId) {
            return "node " + nodeId + ": ";
        }
    }
}
