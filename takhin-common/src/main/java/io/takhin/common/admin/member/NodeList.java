package io.takhin.common.admin.member;

import io.takhin.common.json.Doc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Method node.list. */
public final class NodeList {

    private NodeList() {}

    @Doc("No parameters.")
    public record Request() {}

    /** Roles of nodes. */
    public enum Role {
        /** A member that votes. */
        VOTER,

        /** A member that replicates without a vote. */
        LEARNER,
        /** A node that catches up before it becomes a voter. */
        JOINING
    }

    @Doc("The nodes of the cluster.")
    public record Reply(
            @Doc("The id of the metadata leader; absent when there is none.") @Nullable
            String leader,

            @Doc("The number of votes needed for a decision.")
            int quorum,

            @Doc("How many more nodes the cluster can lose, whichever they are, before the metadata or a partition"
                    + " loses its quorum.")
            int tolerance,

            @Doc("The nodes by id.") List<Node> nodes,

            @Doc("The nodeship change in progress; absent when there is none.") @Nullable
            PendingChange change) {}

    @Doc("A node of the cluster.")
    public record Node(
            @Doc("Its id.") String id,

            @Doc("voter, learner, or joining while it catches up.")
            Role role,

            @Doc("Whether it is reachable.") boolean alive,

            @Doc("Time since the answering node last had contact with it, in ms; 0 for itself.")
            long silentMs,

            @Doc("The number of Raft groups it leads.") int leads,

            @Doc("Its lag in log entries over all Raft groups, as reported by their leaders; -1 if unknown.")
            long lag,

            @Doc("Whether it is drained: leadership is kept away from it.")
            boolean drained,

            @Doc("Its version; empty if unknown.") String version,

            @Doc("The newest feature level that it supports; 0 if unknown.")
            int featureLevel,

            @Doc("Its address for other nodes, HOST:PORT.") String raft,

            @Doc("Its address for Kafka clients, HOST:PORT.")
            String kafka,

            @Doc("Its address for admin clients, HOST:PORT.")
            String admin,

            @Doc("Its rack or zone; absent if it has none.") @Nullable
            String rack,

            @Doc("Addresses of its further Kafka listeners by name, HOST:PORT.")
            Map<String, String> listeners,

            @Doc("The number of data groups that it has a replica of.")
            int replicas,

            @Doc("The size of the records that it has replicas of, in bytes; -1 if unknown.")
            long storedBytes,

            @Doc("The size of the records of the data groups that it is copying, in bytes; -1 if unknown, absent"
                    + " if there are none.")
            @Nullable
            Long copyingBytes,

            @Doc("True for a voter that has no vote in the metadata group, because its rack has enough; otherwise"
                    + " absent.")
            @Nullable
            Boolean standby,

            @Doc("The free space on its disk beyond the reserve, in bytes; absent if unknown.") @Nullable
            Long freeBytes) {

        /** Sorts the listeners. */
        public Node {
            listeners = Collections.unmodifiableMap(new TreeMap<>(listeners));
        }
    }

    @Doc("A nodeship change in progress.")
    public record PendingChange(
            @Doc("Its id.") String id,

            @Doc("The requested change, such as add-voter 4.")
            String what,

            @Doc("The current step, from 1.") int step,
            @Doc("The number of steps.") int steps,

            @Doc("Whether its deadline has passed and it is being rolled back.")
            boolean rollingBack,

            @Doc("The joining node; absent when there is none.") @Nullable
            String node,

            @Doc("Lag of that node in log entries over all Raft groups; -1 if unknown.")
            long lag) {}
}
