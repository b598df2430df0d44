package io.takhin.daemon.cluster;

import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.raft.group.RaftReplica;
import java.util.List;
import java.util.OptionalInt;

/** Metrics of the Raft groups on this node. Thread-safe; does not block. */
record RaftGroupMetrics(RaftGroups groups) {

    List<RaftGroup> all() {
        return groups.all().map(RaftGroupMetrics::view).toList();
    }

    private static RaftGroup view(RaftGroupMember<?> group) {
        var leader = group.leader();
        long commitIndex = group.lastCommitted();
        return new RaftGroup(
                group.name(),
                group.role(),
                leader.isPresent() ? Integer.toString(leader.getAsInt()) : null,
                group.term(),
                commitIndex,
                group.states().lastApplied(),
                Math.max(0, group.lastEntry() - commitIndex),
                leader.equals(OptionalInt.of(group.nodeId())) ? followers(group, commitIndex) : List.of(),
                group.snapshotter().newestMs(),
                group instanceof DataGroupMember data ? data.machine().copies().bytes() : 0);
    }

    private static List<RaftGroup.Follower> followers(RaftReplica group, long commitIndex) {
        var commits = group.commits();
        return group.members().stream()
                .filter(member -> member.id() != group.nodeId())
                .map(member -> {
                    long known = commits.getOrDefault(member.id(), 0L);
                    return new RaftGroup.Follower(
                            Integer.toString(member.id()), known, Math.max(0, commitIndex - known));
                })
                .toList();
    }
}
