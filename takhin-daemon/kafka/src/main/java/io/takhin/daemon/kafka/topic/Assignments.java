package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.port.ClusterView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Validates replica assignments in requests by Kafka's rules. */
final class Assignments {

    private Assignments() {}

    /**
     * Returns an error for an invalid assignment.
     *
     * @param nodes the node ids of each partition
     * @param first number of the first partition
     * @param replicas the required replication factor, if there is one
     */
    static Optional<ApiError> problem(List<List<Integer>> nodes, int first, OptionalInt replicas, ClusterView cluster) {
        var known = cluster.nodes().stream().map(ClusterView.Node::id).sorted().toList();
        int size =
                replicas.orElseGet(() -> nodes.isEmpty() ? 0 : nodes.getFirst().size());
        for (int n = 0; n < nodes.size(); n++) {
            var ids = nodes.get(n);
            var partition = "partition " + (first + n) + " is assigned to " + ids;
            if (ids.isEmpty() || !known.containsAll(ids) || new HashSet<>(ids).size() < ids.size()) {
                return refusal(partition + ": expected different nodes of " + known);
            }
            if (ids.size() != size) {
                return refusal(partition + ": expected " + size + " replicas as for the other partitions");
            }
        }
        return Optional.empty();
    }

    static Optional<ApiError> refusal(String message) {
        return Optional.of(new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, message));
    }
}
