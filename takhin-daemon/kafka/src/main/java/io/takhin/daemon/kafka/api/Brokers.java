package io.takhin.daemon.kafka.api;

import io.takhin.common.config.HostPort;
import io.takhin.daemon.port.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;

/**
 * The cluster's nodes as Kafka brokers, with the addresses of the listener that a client is connected to. A response
 * that has a field for the rack must set it: Kafka's consumer takes a node with another rack for a second node, sends
 * both a fetch in the same session, and can then return records twice.
 */
public final class Brokers {

    private Brokers() {}

    /**
     * The brokers that clients can connect to: all reachable nodes with this listener. If this node knows no leader,
     * all nodes, because it may be isolated from nodes that its clients can reach.
     */
    public static List<Node> of(ClusterView view, ListenerName listener) {
        boolean isolated = view.controllerId().isEmpty();
        return view.nodes().stream()
                .filter(node -> (node.alive() || isolated)
                        && !node.kafka(listener.value()).isEmpty())
                .map(node -> node(node, listener))
                .toList();
    }

    public static Optional<Node> find(ClusterView view, int id, ListenerName listener) {
        return view.nodes().stream()
                .filter(node -> node.id() == id && !node.kafka(listener.value()).isEmpty())
                .map(node -> node(node, listener))
                .findFirst();
    }

    /** The nodes that serve Kafka clients, but not on this listener: it is not configured there. */
    public static Set<Integer> without(ClusterView view, ListenerName listener) {
        return view.nodes().stream()
                .filter(node ->
                        !node.kafka().isEmpty() && node.kafka(listener.value()).isEmpty())
                .map(ClusterView.Node::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Node node(ClusterView.Node node, ListenerName listener) {
        var address = HostPort.parse(node.kafka(listener.value()));
        return new Node(node.id(), address.host(), address.port(), node.rack().isEmpty() ? null : node.rack());
    }
}
