package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client's request for other replicas of some partitions of a topic. It stays in the metadata until these partitions
 * are in a data group that has no other partitions, and that group's placement has been changed.
 *
 * @param partitions the numbers of the partitions
 */
public record RequestedMove(TopicId topic, List<Integer> partitions, ReplicaTarget target) {

    /** Copies the list. */
    public RequestedMove {
        partitions = List.copyOf(partitions);
    }

    /** A request for one partition. */
    public static RequestedMove of(PartitionId partition, ReplicaTarget target) {
        return new RequestedMove(partition.topicId(), List.of(partition.partition()), target);
    }

    /** The target of each partition, in the order of the requests. A later request replaces an earlier one. */
    public static Map<PartitionId, ReplicaTarget> byPartition(List<RequestedMove> moves) {
        var targets = new LinkedHashMap<PartitionId, ReplicaTarget>();
        moves.forEach(move ->
                move.partitions.forEach(number -> targets.put(new PartitionId(move.topic, number), move.target)));
        return targets;
    }

    /** The inverse of {@link #byPartition}, with one request for each topic and target. */
    static List<RequestedMove> grouped(Map<PartitionId, ReplicaTarget> targets) {
        var numbers = new LinkedHashMap<Map.Entry<TopicId, ReplicaTarget>, List<Integer>>();
        targets.forEach((id, target) -> numbers.computeIfAbsent(Map.entry(id.topicId(), target), _ -> new ArrayList<>())
                .add(id.partition()));
        return numbers.entrySet().stream()
                .map(each -> new RequestedMove(
                        each.getKey().getKey(), each.getValue(), each.getKey().getValue()))
                .toList();
    }
}
