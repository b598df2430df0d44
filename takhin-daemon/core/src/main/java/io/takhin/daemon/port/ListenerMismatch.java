package io.takhin.daemon.port;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Compares the Kafka listeners of nodes. A client gets the addresses of all nodes from any of them and connects to each
 * with the same settings, so it is served only if the nodes have the same listeners, at different addresses that the
 * same clients can reach. All methods are pure; their results are one line for operators.
 */
public final class ListenerMismatch {

    private ListenerMismatch() {}

    /** The first mismatch between two reachable nodes; empty if there is none. */
    public static Optional<String> among(List<ClusterView.Node> nodes) {
        var known = known(nodes);
        for (int later = 1; later < known.size(); later++) {
            var node = known.get(later);
            for (var other : known.subList(0, later)) {
                var mismatch = sharedAddress(node, other).or(() -> difference(node, other));
                if (mismatch.isPresent()) {
                    return mismatch;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Checks a node that is about to join. While the members differ from each other, as in a rolling change of their
     * listeners, it has to match only one of them.
     *
     * @throws TakhinException with REFUSED if it does not match
     */
    public static void refuse(ClusterView.Node joining, List<ClusterView.Node> members) {
        var others = known(members).stream()
                .filter(member ->
                        member.id() != joining.id() && !joining.kafka().isEmpty())
                .toList();
        var differences = others.stream()
                .flatMap(member -> difference(joining, member).stream())
                .toList();
        var mismatch =
                differences.size() == others.size() ? differences.stream().findFirst() : Optional.<String>empty();
        mismatch = mismatch.or(() -> others.stream()
                .flatMap(member -> sharedAddress(joining, member).stream())
                .findFirst());
        if (mismatch.isPresent()) {
            throw TakhinException.of(ErrorCode.REFUSED, "node " + joining.id() + " can't join: " + mismatch.get())
                    .withHint("give all nodes the same settings in section kafka, each with its own address");
        }
    }

    /** Whether a reachable node lacks a listener, as while it is added or removed node by node. */
    public static boolean isLacking(String listener, List<ClusterView.Node> nodes) {
        return known(nodes).stream().anyMatch(node -> node.kafka(listener).isEmpty());
    }

    /** The reachable nodes that have reported their listeners, by id. */
    private static List<ClusterView.Node> known(List<ClusterView.Node> nodes) {
        return nodes.stream()
                .filter(node -> node.alive() && !node.kafka().isEmpty())
                .sorted(Comparator.comparingInt(ClusterView.Node::id))
                .toList();
    }

    private static Optional<String> sharedAddress(ClusterView.Node node, ClusterView.Node other) {
        var taken = names(other).stream().map(other::kafka).toList();
        return names(node).stream()
                .filter(name -> taken.contains(node.kafka(name)))
                .findFirst()
                .map(name -> "nodes " + other.id() + " and " + node.id() + " both advertise " + node.kafka(name)
                        + " to Kafka clients (" + ListenerConfig.section(name) + ".advertised)");
    }

    private static Optional<String> difference(ClusterView.Node node, ClusterView.Node other) {
        var names = names(node);
        names.addAll(names(other));
        return names.stream()
                .flatMap(name -> difference(name, node, other).stream())
                .findFirst();
    }

    private static Optional<String> difference(String name, ClusterView.Node node, ClusterView.Node other) {
        var section = ListenerConfig.section(name);
        if (node.kafka(name).isEmpty() || other.kafka(name).isEmpty()) {
            boolean has = other.kafka(name).isEmpty();
            return Optional.of("node " + (has ? node : other).id() + " has the listener " + section + ", but node "
                    + (has ? other : node).id() + " does not");
        }
        var security = node.security().get(name);
        var othersSecurity = other.security().get(name);
        if (security != null && othersSecurity != null && !security.equals(othersSecurity)) {
            return Optional.of("node " + node.id() + " serves Kafka clients with " + security + ", but node "
                    + other.id() + " with " + othersSecurity + " (" + section + ".protocol)");
        }
        if (HostPort.parse(node.kafka(name)).isLoopback()
                != HostPort.parse(other.kafka(name)).isLoopback()) {
            return Optional.of("node " + node.id() + " advertises " + node.kafka(name) + " and node " + other.id()
                    + " " + other.kafka(name) + ", but Kafka clients on other machines can't reach a loopback address ("
                    + section + ".listen, " + section + ".advertised)");
        }
        return Optional.empty();
    }

    private static SortedSet<String> names(ClusterView.Node node) {
        var names = new TreeSet<>(node.listeners().keySet());
        names.add(ListenerConfig.DEFAULT_NAME);
        return names;
    }
}
