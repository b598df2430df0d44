package io.takhin.daemon.cluster;

import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.raft.group.RaftReplica;
import java.time.Duration;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/**
 * Detects that this node can't reach a majority, although clients may reach it: its Raft groups have had no leader for
 * too long. Callers must call {@link #isIsolated} at a shorter interval than the timeouts below. Thread-safe.
 */
final class IsolationDetector {

    /**
     * How long after losing its leadership this node counts as isolated; longer than a transfer of leadership. A leader
     * that steps down without a successor has lost its majority, unless another Raft group has a leader.
     */
    private static final long AFTER_LEADING_MS = 200;

    /** The least time after which a follower counts as isolated; longer than an election with the default timeout. */
    private static final long AFTER_FOLLOWING_MS_MIN = 2500;

    private final RaftGroups groups;
    private final long afterFollowingMs;

    /** The groups that this node led when they last had a leader. Guarded by {@code this}. */
    private final Set<UUID> led = new HashSet<>();

    IsolationDetector(RaftGroups groups, Duration electionMax) {
        this.afterFollowingMs = Math.max(AFTER_FOLLOWING_MS_MIN, 2 * electionMax.toMillis());
        this.groups = groups;
    }

    synchronized boolean isIsolated() {
        var members = groups.metadata().members();
        // Ratis makes even the only node of a cluster step down after a pause of its JVM, but that node's clients have
        // no other node to use.
        if (members.size() == 1 && members.getFirst().id() == groups.metadata().nodeId()) {
            return false;
        }
        groups.all().forEach(this::noteLeader);
        return groups.metadata().leaderlessMs() > afterFollowingMs
                || (groups.all().allMatch(group -> group.leaderlessMs() > 0)
                        && groups.all()
                                .anyMatch(
                                        group -> led.contains(group.id()) && group.leaderlessMs() > AFTER_LEADING_MS));
    }

    private void noteLeader(RaftReplica group) {
        var leader = group.leader();
        if (leader.equals(OptionalInt.of(group.nodeId()))) {
            if (led.add(group.id())) {
                led.removeIf(id -> groups.of(id).isEmpty());
            }
        } else if (leader.isPresent()) {
            led.remove(group.id());
        }
    }
}
