package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.config.ListenerConfig;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The current cluster as known to this node.
 *
 * @param clusterId its id, empty before it is formatted
 * @param controllerId the metadata leader
 * @param nodes all members
 * @param ready whether this node can serve requests: the metadata group and the data groups have leaders
 * @param notReadyReason one line with the reason, empty when ready
 * @param problems other problems of members, as far as known
 * @param standbys the ids of the nodes that have no vote in the metadata group, but replicas of data groups like voters
 * @param silent the ids of the nodes that have stopped answering, but still count as alive because the election timeout
 *     is long
 */
public record ClusterView(
        String clusterId,
        int nodeId,
        OptionalInt controllerId,
        List<Node> nodes,
        boolean ready,
        String notReadyReason,
        List<Health.Reason> problems,
        Set<Integer> standbys,
        Set<Integer> silent) {

    /** Copies the lists. */
    public ClusterView {
        nodes = List.copyOf(nodes);
        problems = List.copyOf(problems);
        standbys = Set.copyOf(standbys);
        silent = Set.copyOf(silent);
    }

    /** A cluster whose members have no problems. */
    public ClusterView(
            String clusterId,
            int nodeId,
            OptionalInt controllerId,
            List<Node> nodes,
            boolean ready,
            String notReadyReason) {
        this(clusterId, nodeId, controllerId, nodes, ready, notReadyReason, List.of(), Set.of(), Set.of());
    }

    /** A copy for a node that is not ready, with the reason. */
    public ClusterView notReady(String reason) {
        return new ClusterView(clusterId, nodeId, controllerId, nodes, false, reason, problems, standbys, silent);
    }

    /** The ids of the members that are down or silent. */
    public Set<Integer> unreachable() {
        return Stream.concat(
                        silent.stream(),
                        nodes.stream().filter(node -> !node.alive()).map(Node::id))
                .collect(Collectors.toSet());
    }

    /** Whether a member can have replicas of placed data groups: it is a voter or a standby. */
    public boolean canHost(Node node) {
        return node.voter() || standbys.contains(node.id());
    }

    /**
     * A member.
     *
     * @param id its id, which is also its Kafka broker id
     * @param raft its Raft address, host:port, empty on a standalone node
     * @param kafka its address for Kafka clients, host:port, empty without a listener
     * @param admin its address for admin clients, host:port
     * @param alive whether it is reachable
     * @param version its version, empty if unknown
     * @param featureLevel the newest feature level that it supports, 0 if unknown
     * @param listeners addresses of its additional Kafka listeners, by name
     * @param rack its rack or zone, empty if it has none
     * @param security what clients need to connect to each Kafka listener, by name, as text that is equal for equal
     *     settings; empty if unknown
     */
    public record Node(
            int id,
            String raft,
            String kafka,
            String admin,
            boolean voter,
            boolean alive,
            String version,
            int featureLevel,
            Map<String, String> listeners,
            String rack,
            Map<String, String> security) {

        /** Copies the maps. */
        public Node {
            listeners = Map.copyOf(listeners);
            security = Map.copyOf(security);
        }

        /** A node without further details. */
        public Node(int id, String raft, String kafka, String admin, boolean voter, boolean alive) {
            this(id, raft, kafka, admin, voter, alive, "", 0, Map.of(), "", Map.of());
        }

        /** The address of a Kafka listener by name, host:port; empty if there is none of that name. */
        public String kafka(String listener) {
            return listener.equals(ListenerConfig.DEFAULT_NAME) ? kafka : listeners.getOrDefault(listener, "");
        }
    }
}
