package io.takhin.daemon.cluster.status;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.DataGroupLoad;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The status that a node reports to its peers: its identity, and its view of the cluster.
 *
 * @param kafka its address for Kafka clients, empty without a listener
 * @param admin its address for admin clients, empty without a listener
 * @param version its version, for users
 * @param start a random id of its process, empty while it waits to be added
 * @param condition its condition
 * @param committed the commit index it knows, by group
 * @param clusterId its cluster, empty while it waits to be added to one
 * @param configuration the members it knows
 * @param lastChange the id of the last completed membership change
 * @param lastFailed whether that change was rolled back
 * @param led the groups it leads
 * @param capacity the number of partitions it can host, null while it waits to be added
 * @param featureLevels the feature levels that it supports
 * @param listeners addresses of additional Kafka listeners by name
 * @param rack its rack or zone, empty if it has none
 * @param placed the version of the placement that it has carried out, for each data group that it has a replica of by
 *     name; null while it waits to be added
 * @param complete the index up to which it has applied each data group that lacks no records on this node, by name;
 *     null while it waits to be added
 * @param spareBytes the free space on its disk beyond the reserve, null while it waits to be added
 * @param security see {@link ClusterView.Node#security}
 * @param leaderless for each data group whose replica on the node knows no leader, by name, the voters that an election
 *     needs according to that replica; null if there is none
 * @param offline the partitions whose replica on the node is offline, at most {@link #OFFLINE_MAX}; null if there is
 *     none
 * @param producerPercent how much of its memory for producers is used
 * @param blocked the Raft groups in which it can't help to elect a leader, because entries may be lost
 * @param clockMs its wall clock, in ms since the epoch; 0 while it waits to be added
 * @param moved the members that it reaches at another Raft address than that of the membership
 */
public record NodeStatus(
        int nodeId,
        String kafka,
        String admin,
        String version,
        String start,
        NodeCondition condition,
        Map<String, Long> committed,
        String clusterId,
        Configuration configuration,
        String lastChange,
        boolean lastFailed,
        List<Led> led,
        @Nullable PartitionCapacity capacity,
        Levels featureLevels,
        Map<String, String> listeners,
        String rack,
        @Nullable Map<String, Long> placed,
        @Nullable Map<String, Long> complete,
        @Nullable Long spareBytes,
        Map<String, String> security,
        @Nullable Map<String, Voters> leaderless,
        @Nullable List<PartitionId> offline,
        int producerPercent,
        List<String> blocked,
        long clockMs,
        List<NodeAddress> moved) {
    /**
     * Maximum number of offline replicas in a status. With more, all replicas of their data groups count as offline.
     */
    public static final int OFFLINE_MAX = 1000;

    /** The status of a node that waits to be added to a cluster. */
    public static NodeStatus joining(ClusterView.Node self, String version, NodeCondition condition) {
        return new NodeStatus(
                self.id(),
                self.kafka(),
                self.admin(),
                version,
                "",
                condition,
                Map.of(),
                "",
                Configuration.NONE,
                "",
                false,
                List.of(),
                null,
                Levels.OWN,
                self.listeners(),
                self.rack(),
                null,
                null,
                null,
                self.security(),
                null,
                null,
                0,
                List.of(),
                0,
                List.of());
    }

    /** The feature levels that a release supports. */
    public record Levels(int oldest, int newest) {

        /** The feature levels of this release. */
        public static final Levels OWN = new Levels(FeatureLevel.OLDEST, FeatureLevel.NEWEST);
    }

    /**
     * What a node does in the cluster, which unlike its progress changes seldom.
     *
     * @param start the id of its process
     * @param placed see {@link NodeStatus#placed}
     * @param terms the term of each Raft group that it leads, by name
     */
    public record Roles(
            String start,
            Configuration configuration,
            @Nullable Map<String, Long> placed,
            Map<String, Long> terms) {}

    /** The roles of the node. */
    public Roles roles() {
        var terms = new HashMap<String, Long>();
        led.forEach(group -> terms.put(group.group(), group.term()));
        return new Roles(start, configuration, placed, terms);
    }

    /**
     * Whether the node has no problem, and each Raft group that it leads has a committed configuration and followers
     * that keep up.
     */
    public boolean isSettled() {
        return condition.equals(NodeCondition.GOOD)
                && leaderless == null
                && offline == null
                && led.stream().allMatch(Led::isSettled);
    }

    /** The node as a reachable voter, without its Raft address. */
    public ClusterView.Node node() {
        return new ClusterView.Node(
                nodeId, "", kafka, admin, true, true, version, featureLevels.newest(), listeners, rack, security);
    }

    /** Whether the node has carried out this version of the placement of a data group. */
    public boolean has(String group, long version) {
        return placed != null && placed.getOrDefault(group, 0L) == version;
    }

    /** Whether the node has all records of a data group up to an entry. */
    public boolean hasRecordsUpTo(String group, long index) {
        return applied(group) >= index;
    }

    /**
     * The number of committed entries that the node has not applied, summed over its data groups that lack no records.
     */
    public long unapplied(ToLongFunction<String> commitIndex) {
        return complete == null
                ? 0
                : complete.entrySet().stream()
                        .mapToLong(group -> Math.max(0, commitIndex.applyAsLong(group.getKey()) - group.getValue()))
                        .sum();
    }

    /** Whether the node's replica of a partition in a data group is offline. */
    boolean isOffline(String group, PartitionId partition) {
        if (applied(group) >= 0) {
            return false;
        }
        return offline == null
                ? !condition.hasAllReplicas()
                : offline.size() >= OFFLINE_MAX || offline.contains(partition);
    }

    /** The index of the last entry of a data group that the node has applied; -1 if the node lacks records of it. */
    public long applied(String group) {
        return complete == null ? -1 : complete.getOrDefault(group, -1L);
    }

    /** Copies the list. */
    public NodeStatus {
        committed = Map.copyOf(committed);
        led = List.copyOf(led);
    }

    /**
     * The members of the metadata group.
     *
     * @param index the log index of this configuration
     * @param applied whether it is committed, and all entries before it are applied
     * @param pending the nodes that belong to some step of the membership change in progress
     * @param emptied the nodes whose replicas move to others, or did so before they were removed
     */
    public record Configuration(
            long index,
            boolean applied,
            List<Integer> voters,
            List<Integer> learners,
            List<Integer> pending,
            List<Integer> emptied) {

        /** An empty configuration. */
        public static final Configuration NONE =
                new Configuration(-1, false, List.of(), List.of(), List.of(), List.of());

        /** Copies the lists. */
        public Configuration {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
            pending = List.copyOf(pending);
            emptied = List.copyOf(emptied);
        }

        /** Whether a node belongs to this configuration, or will during the membership change in progress. */
        public boolean has(int id) {
            return voters.contains(id) || learners.contains(id) || pending.contains(id);
        }
    }

    /**
     * A group that the node leads.
     *
     * @param group its name
     * @param lastIndex the index of its last log entry
     * @param followers the progress of each follower, including nodes that are catching up to join
     * @param term its term
     * @param configuration its voters, null while a configuration is not committed yet
     * @param load the size and write load of its partitions; null for the metadata group
     */
    public record Led(
            String group,
            long lastIndex,
            List<Follower> followers,
            long term,
            @Nullable Voters configuration,
            @Nullable DataGroupLoad load) {

        /** Copies the list. */
        public Led {
            followers = List.copyOf(followers);
        }

        private boolean isSettled() {
            return configuration != null && followers.stream().allMatch(follower -> follower.keepsUp(lastIndex));
        }
    }

    /**
     * A follower.
     *
     * @param matchIndex the last entry that its log has in common with the leader's
     * @param silentMs time since its last reply to the leader, in ms
     */
    public record Follower(int nodeId, long matchIndex, long silentMs) {

        /**
         * The maximum lag, in entries, of a follower that keeps up. It exceeds the number of entries that are deferred
         * or in flight under load.
         */
        private static final long LAG_MAX = 32;

        /** The maximum time since the last reply of a follower that keeps up: two heartbeat intervals. */
        private static final long SILENT_MS_MAX = 600;

        private boolean keepsUp(long lastIndex) {
            return matchIndex >= 0 && lastIndex - matchIndex <= LAG_MAX && silentMs <= SILENT_MS_MAX;
        }
    }
}
