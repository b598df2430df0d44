package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.MembershipReply.Electorate;
import io.takhin.daemon.core.placement.Obstacle;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * What a membership change means for the cluster, determined before it starts.
 *
 * @param before the voters and the fault tolerance before the change
 * @param standbys the ids of the standbys after the change
 * @param replicaTolerance how many nodes the weakest partition can lose after the change
 * @param delays what the change would have to wait for
 * @param costs what will be worse after the change, other than the tolerance
 */
record ChangeForecast(
        MembershipPlan plan,
        Electorate before,
        Set<Integer> standbys,
        int replicaTolerance,
        List<Obstacle> delays,
        List<Obstacle> costs) {

    /** The forecast for a plan, from what this node knows now. Does not block. */
    static ChangeForecast of(MembershipPlan plan, NodeEmptying emptying, VoteDriver votes) {

        var standbys = votes.groups().metadata().standbys();
        var leaving = plan.leaving();
        var outlook = emptying.outlook(leaving);
        int joining = plan.after().voters().size()
                + leaving.size()
                - plan.before().voters().size();

        return new ChangeForecast(
                plan,
                MembershipPlan.electorate(plan.before(), standbys, votes.monitor()::alive, outlook.tolerance()),
                // The rack of a joining node is not known yet.
                leaving.isEmpty() || joining > 0 ? standbys : votes.predicted(plan.after()),
                outlook.toleranceAfterEmptying(joining),
                joining > 0
                        ? List.of()
                        : leaving.stream()
                                .flatMap(id -> outlook.obstaclesToEmptying(id).stream())
                                .distinct()
                                .toList(),
                leaving.isEmpty()
                        ? List.of()
                        : Stream.concat(
                                        outlook.underReplicatedAfterEmptying(joining).stream(),
                                        joining > 0 ? Stream.empty() : outlook.vacatedRacks(leaving).stream())
                                .toList());
    }

    /** The reply to the request, for the nodes that are alive now. */
    MembershipReply reply(boolean dryRun, long index, IntPredicate alive) {
        boolean changed = !plan.steps().isEmpty();
        IntPredicate there = alive.or(id -> plan.joining().stream().anyMatch(node -> node.id() == id));
        var warnings = Stream.concat(dryRun ? delays.stream() : Stream.empty(), costs.stream())
                .map(Obstacle::text)
                .toList();
        return new MembershipReply(
                dryRun,
                changed,
                index,
                before,
                changed ? MembershipPlan.electorate(plan.after(), standbys, there, replicaTolerance) : before,
                List.copyOf(plan.lines()),
                warnings.isEmpty() ? null : warnings);
    }
}
