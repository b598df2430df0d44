package io.takhin.daemon.cluster.status;

import io.takhin.raft.RaftMember;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group of the cluster as known to this node, which may have no replica of it.
 *
 * @param name its name in messages
 * @param leader its leader, empty if unknown
 * @param term its term, -1 if unknown
 */
public record LocatedRaftGroup(UUID id, String name, Optional<RaftMember> leader, long term, List<RaftMember> members) {

    /** Copies the list. */
    public LocatedRaftGroup {
        members = List.copyOf(members);
    }

    /** The node id of its leader as text, null if unknown. */
    public @Nullable String leaderName() {
        return leader.map(member -> String.valueOf(member.id())).orElse(null);
    }

    /** Whether a node leads it. */
    public boolean isLedBy(int node) {
        return leader.filter(member -> member.id() == node).isPresent();
    }

    /** Whether a node is a member. */
    public boolean has(int node) {
        return members.stream().anyMatch(member -> member.id() == node);
    }
}
