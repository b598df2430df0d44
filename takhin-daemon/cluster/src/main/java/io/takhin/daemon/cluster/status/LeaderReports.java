package io.takhin.daemon.cluster.status;

import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.core.metadata.ClusterPlacement;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.placement.Voters;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps what the leaders of Raft groups on other nodes have reported in their status. Thread-safe; does not block. */
public final class LeaderReports {

    private final RaftGroups groups;
    private final Peers peers;
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    /** The index that the leader of each data group without a replica here has applied, by the group's number. */
    private final Map<Integer, Long> applied = new ConcurrentHashMap<>();

    /**
     * What a leader reports about a data group.
     *
     * @param leader its node id
     * @param led its report
     * @param committed the newest committed configuration that a leader has reported, null for none
     * @param leads whether that node still led the group in its newest status. A leader that has lost its majority
     *     steps down without a successor, so no other report replaces its last one
     */
    public record Report(
            int leader, NodeStatus.Led led, @Nullable Voters committed, boolean leads) {}

    LeaderReports(RaftGroups groups, Peers peers) {
        this.groups = groups;
        this.peers = peers;
    }

    /** Uses the status of another node. */
    public void statusReceived(NodeStatus status) {
        reports.replaceAll((group, known) -> known.leader == status.nodeId()
                        && status.led().stream().noneMatch(led -> led.group().equals(group))
                ? new Report(known.leader, known.led, known.committed, false)
                : known);
        for (var led : status.led()) {
            reports.merge(
                    led.group(), new Report(status.nodeId(), led, led.configuration(), true), LeaderReports::newer);
        }
        signalAppends(status);
        var placement = groups.image().control().placement();
        applied.keySet().removeIf(number -> isRetired(placement, number));
        reports.keySet().removeIf(name -> isRetired(placement, RaftGroupIds.dataNumber(name)));
    }

    private static boolean isRetired(ClusterPlacement placement, int number) {
        return placement.group(number).filter(DataGroupPlacement::isRetired).isPresent();
    }

    /**
     * Wakes the readers of partitions that have no replica on this node, if the leader has applied more entries since
     * its last status.
     */
    private void signalAppends(NodeStatus status) {
        var image = groups.image();
        var changed = new HashSet<Integer>();
        for (var placement : image.control().placed()) {
            var name = RaftGroupIds.dataName(placement.group());
            long index = status.applied(name);
            if (status.led().stream().anyMatch(led -> led.group().equals(name))
                    && groups.serving(placement.group()).isEmpty()
                    && !Objects.equals(applied.put(placement.group(), index), index)) {
                changed.add(placement.group());
            }
        }
        if (!changed.isEmpty()) {
            groups.signals()
                    .fireAll(id -> image.groupOf(id).filter(changed::contains).isPresent());
        }
    }

    private static Report newer(Report known, Report next) {
        if (next.led.term() < known.led.term()) {
            return known;
        }
        return next.committed == null ? new Report(next.leader, next.led, known.committed, true) : next;
    }

    /**
     * Notifies the other members that this node now leads a data group. Members without a replica of that data group
     * would otherwise learn of the new leader only from their next poll.
     */
    public void announceLeadership() {
        var metadata = groups.metadata();
        metadata.members().stream()
                .filter(member -> member.id() != metadata.nodeId())
                .forEach(member -> {
                    // A member that misses the announcement learns of the new leader with its next poll.
                    var _ = peers.queryLater(
                            metadata.id(), member, new ReplicaQuery.Elected(metadata.nodeId()), Duration.ZERO);
                });
    }

    /** The newest report of a leader on another node. */
    public Optional<Report> of(int number) {
        return Optional.ofNullable(reports.get(RaftGroupIds.dataName(number)));
    }
}
