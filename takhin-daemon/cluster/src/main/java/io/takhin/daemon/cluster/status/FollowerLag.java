package io.takhin.daemon.cluster.status;

import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.placement.DataGroupLoad;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.raft.group.RaftReplica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lag of followers, as known to their leaders. */
public final class FollowerLag {

    private static final long SIZE_NANOS = 5_000_000_000L;

    private final RaftGroups groups;
    private final Map<Integer, Measured> loads = new ConcurrentHashMap<>();

    private record Measured(DataGroupLoad load, DataGroupImage image, long readNanos) {}

    /** The lag in the groups of a node. */
    public FollowerLag(RaftGroups groups) {
        this.groups = groups;
    }

    /** The groups that this node leads, with their followers. */
    public List<NodeStatus.Led> led() {
        return groups.all().filter(RaftReplica::leads).map(this::led).toList();
    }

    private NodeStatus.Led led(RaftGroupMember<?> group) {
        var load = group instanceof DataGroupMember data ? load(data) : null;
        return new NodeStatus.Led(
                group.name(), group.lastEntry(), followers(group), group.term(), committedVoters(group), load);
    }

    private static @Nullable Voters committedVoters(RaftGroupMember<?> group) {
        var voters = group.configuration();
        return group.isMembershipApplied() && group.membershipIndex() == voters.index() ? voters : null;
    }

    /**
     * The load of a data group's replica on this node. Unless its topics change, it is measured at most every
     * {@link #SIZE_NANOS}, and with many partitions as {@link PartitionScans} allows.
     */
    DataGroupLoad load(DataGroupMember group) {
        long now = groups.time().nanoTime();
        var image = group.machine().image();
        var known = loads.get(group.number());
        if (known == null
                || ((now - known.readNanos > SIZE_NANOS || !known.image.hasTopicsOf(image))
                        && PartitionScans.mayRepeat(known.load.partitions(), now - known.readNanos))) {
            known = new Measured(group.machine().measure(now), image, now);
            loads.put(group.number(), known);
            loads.keySet().removeIf(number -> groups.data(number).isEmpty());
        }
        return known.load;
    }

    private static List<NodeStatus.Follower> followers(RaftReplica group) {
        return group.followers().stream()
                .map(known -> new NodeStatus.Follower(known.nodeId(), known.matchIndex(), known.silentMs()))
                .toList();
    }

    /** Whether a follower of a group that this node leads is reachable and has at most this lag. */
    public static boolean isClose(RaftReplica group, int id, long lagMax, long silentMsMax) {
        long last = group.lastEntry();
        return followers(group).stream()
                .anyMatch(follower -> follower.nodeId() == id
                        && last - follower.matchIndex() <= lagMax
                        && follower.silentMs() <= silentMsMax);
    }

    /** A node's total lag over all groups, as reported by this node and other leaders; -1 if unknown. */
    public long of(int id, List<NodeStatus> others) {
        long lag = -1;
        for (var led : Stream.concat(led().stream(), others.stream().flatMap(status -> status.led().stream()))
                .toList()) {
            for (var follower : led.followers()) {
                if (follower.nodeId() == id) {
                    lag = Math.max(0, lag) + Math.max(0, led.lastIndex() - follower.matchIndex());
                }
            }
        }
        return lag;
    }
}
