package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.NodeAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members as known to this node, without requests to other nodes.
 *
 * @param self returns the status that the node reports to others
 * @param lagging returns the Raft groups that the node has not caught up with since its start
 */
public record MemberViews(
        RaftGroups groups,
        MemberMonitor monitor,
        FollowerLag lag,
        DataGroupLocations locations,
        MetadataClient metadata,
        NodeEmptying emptying,
        Supplier<NodeStatus> self,
        Supplier<List<String>> lagging) {

    /** The members, and the membership change in progress. */
    public NodeList.Reply list() {
        var members = groups.metadata().membership();
        var change = metadata.control().change();
        var statuses = monitor.statuses();
        var joining = joining(members, change);
        var electorate = MembershipPlan.electorate(
                members,
                groups.metadata().standbys(),
                monitor::alive,
                emptying.outlook(List.of()).tolerance());
        return new NodeList.Reply(
                groups.metadata().leaderName(),
                electorate.quorum(),
                electorate.tolerance(),
                Stream.concat(members.all(), joining.stream())
                        .sorted(Comparator.comparingInt(NodeAddress::id))
                        .map(member -> member(member, role(members, member.id()), statuses))
                        .toList(),
                change == null ? null : underway(change, joining, statuses));
    }

    private NodeList.Role role(Membership members, int id) {
        if (members.votes(id)) {
            return NodeList.Role.VOTER;
        }
        return members.member(id).isPresent() ? NodeList.Role.LEARNER : NodeList.Role.JOINING;
    }

    /** The node that the change is adding, if it is not a member yet. */
    private static Optional<NodeAddress> joining(Membership members, @Nullable MembershipChange change) {
        return change == null
                ? Optional.empty()
                : change.goal()
                        .all()
                        .filter(member -> members.member(member.id()).isEmpty())
                        .findFirst();
    }

    private NodeList.Node member(NodeAddress member, NodeList.Role role, List<NodeStatus> statuses) {
        int id = member.id();
        var reported = id == groups.metadata().nodeId() ? Optional.of(self.get()) : monitor.status(id);
        return new NodeList.Node(
                String.valueOf(id),
                role,
                monitor.alive(id),
                monitor.silentMs(id),
                locations.ledBy(id),
                lag(id, statuses),
                metadata.control().drained().contains(id),
                reported.map(NodeStatus::version).orElse(""),
                reported.map(status -> status.featureLevels().newest()).orElse(0),
                member.raft(),
                reported.map(NodeStatus::kafka).orElse(""),
                reported.map(NodeStatus::admin).orElse(""),
                reported.map(NodeStatus::rack).filter(rack -> !rack.isEmpty()).orElse(null),
                reported.map(NodeStatus::listeners).orElse(Map.of()),
                locations.hostedBy(id),
                locations.storedBytes(id, lagging.get()),
                locations.copyingBytes(id, lagging.get()).stream()
                        .boxed()
                        .findFirst()
                        .orElse(null),
                groups.metadata().standbys().contains(id) ? true : null,
                reported.map(NodeStatus::spareBytes).orElse(null));
    }

    /** The lag of a member; 0 for a node that leads all groups, as it follows no other. */
    private long lag(int id, List<NodeStatus> statuses) {
        long entries = lag.of(id, statuses);
        return entries < 0 && locations.ledBy(id) == locations.hostedBy(id) + 1 ? 0 : entries;
    }

    private NodeList.PendingChange underway(
            MembershipChange change, Optional<NodeAddress> joining, List<NodeStatus> statuses) {
        var coming = joining.or(() -> change.goal()
                .all()
                .filter(member -> change.before().member(member.id()).isEmpty())
                .findFirst());
        return new NodeList.PendingChange(
                change.id(),
                change.what(),
                change.step() + 1,
                change.steps().size(),
                change.rollingBack(),
                coming.map(member -> String.valueOf(member.id())).orElse(null),
                coming.map(member -> lag.of(member.id(), statuses)).orElse(-1L));
    }
}
