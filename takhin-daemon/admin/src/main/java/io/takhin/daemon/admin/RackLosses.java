package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.ClusterView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the racks whose loss would stop the cluster or some of its partitions, given the nodes that are reachable now.
 * A cluster with fewer than two racks has not been built to survive such a loss, and gets no warning. Not thread-safe.
 */
final class RackLosses {

    private final List<ClusterView.Node> nodes;
    private final Map<Integer, String> racks = new HashMap<>();
    private final Map<String, PartitionNames> stopped = new TreeMap<>();

    /** Partitions share a few sets of nodes, so the fatal racks of each set are determined once. */
    private final Map<List<Integer>, List<String>> fatal = new HashMap<>();

    RackLosses(List<ClusterView.Node> nodes) {
        this.nodes = nodes;
        nodes.stream().filter(node -> !node.rack().isEmpty()).forEach(node -> racks.put(node.id(), node.rack()));
        if (Set.copyOf(racks.values()).size() > 1) {
            racks.values().forEach(rack -> stopped.put(rack, new PartitionNames()));
        }
    }

    /** Takes a partition with replicas on these nodes into account. */
    void add(TopicState topic, int number, List<Integer> replicas) {
        for (var rack : fatal.computeIfAbsent(replicas, this::fatalRacks)) {
            Objects.requireNonNull(stopped.get(rack)).add(topic, number);
        }
    }

    /** The racks without which a Raft group with these voters would lose the majority that it has now. */
    private List<String> fatalRacks(List<Integer> voters) {
        var alive = nodes.stream()
                .filter(node -> node.alive() && voters.contains(node.id()))
                .toList();
        int quorum = voters.size() / 2 + 1;
        return stopped.keySet().stream()
                .filter(rack -> alive.size() >= quorum
                        && alive.stream()
                                        .filter(node -> !node.rack().equals(rack))
                                        .count()
                                < quorum)
                .toList();
    }

    /** The warnings, at most two for each rack. */
    List<Health.Reason> warnings() {
        var voters = nodes.stream()
                .filter(ClusterView.Node::voter)
                .map(ClusterView.Node::id)
                .toList();
        var warnings = new ArrayList<Health.Reason>();
        for (var rack : fatalRacks(voters)) {
            long there =
                    voters.stream().filter(id -> rack.equals(racks.get(id))).count();
            warnings.add(warning(
                    rack,
                    "the whole cluster: it has " + there + " of the " + voters.size() + " voters of the metadata",
                    "the cluster is choosing the voters by rack",
                    List.of()));
        }
        stopped.forEach((rack, partitions) -> {
            if (partitions.count() > 0) {
                warnings.add(warning(
                        rack,
                        partitions.toString(),
                        "they need a replication factor of at least 3, and fewer than half of their replicas in each"
                                + " rack",
                        partitions.topics()));
            }
        });
        return warnings;
    }

    private Health.Reason warning(String rack, String what, String remedy, List<String> topics) {
        String next;
        if (nodes.stream().anyMatch(node -> !node.alive())) {
            next = "start the unreachable nodes";
        } else if (racks.size() < nodes.size()) {
            next = "set node.rack on every node";
        } else {
            next = stopped.size() < 3 ? "add a node in a third rack" : remedy;
        }
        return Problem.RACK_LOSS.reason("the loss of rack " + rack + " would stop " + what + "; " + next, topics);
    }
}
