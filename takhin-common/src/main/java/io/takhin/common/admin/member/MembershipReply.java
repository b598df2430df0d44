package io.takhin.common.admin.member;

import io.takhin.common.json.Doc;
import java.util.List;

@Doc("The result of a membership change, read back after every Raft group had committed it.")
public record MembershipReply(
        @Doc("Whether this was a dry run.") boolean dryRun,
        @Doc("Whether anything changed.") boolean changed,

        @Doc("The log index of the configuration in the metadata group.")
        long index,

        @Doc("The members before.") Electorate before,
        @Doc("The members after.") Electorate after,

        @Doc("The single steps of the change, in order.") List<String> steps) {

    @Doc("A configuration and its fault tolerance.")
    public record Electorate(
            @Doc("The ids of the voters.") List<String> voters,
            @Doc("The ids of the learners.") List<String> listeners,
            @Doc("The number of live voters.") int live,

            @Doc("The number of votes needed for a decision.")
            int quorum,

            @Doc("How many more voters the cluster can lose without losing the quorum.")
            int tolerance) {}
}
