package io.takhin.daemon.core.metadata;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataEvent.ClusterFormatted;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicCreated;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Distributes the partitions of topics over data groups, and counts them. Pure. */
public final class TopicDistribution {

    private TopicDistribution() {}

    /**
     * Chooses the data groups for the partitions of a new topic if the command has no {@link DataGroupChoice}. In a
     * cluster with placements, it uses the groups with the topic's replication factor. If there are none, it uses those
     * with a higher factor, or else those with the highest one.
     */
    static List<Integer> groups(MetadataImage image, TopicId id, int replicationFactor, int partitions) {
        return inTurn(candidates(image, replicationFactor), id, 0, partitions);
    }

    /** Returns an image with another number of data groups, and all partitions redistributed over them. */
    public static MetadataImage redistributed(MetadataImage image, int dataGroups) {
        var groups = IntStream.range(0, dataGroups).boxed().toList();
        return MetadataImage.EMPTY.with(image.asEvents().stream()
                .map(event -> switch (event) {
                    case ClusterFormatted(var id, var _) -> new ClusterFormatted(id, dataGroups);
                    case TopicCreated(var topic) ->
                        new TopicCreated(topic.withGroups(
                                inTurn(groups, topic.id(), 0, topic.partitionCount()), Generations.NONE));
                    default -> event;
                })
                .toList());
    }

    /** The data groups for added partitions. */
    static List<Integer> moreGroups(MetadataImage image, TopicState topic, int total) {
        return inTurn(candidates(image, replicas(image, topic)), topic.id(), topic.partitionCount(), total);
    }

    /**
     * The replication factor of partitions that are added to a topic: the one that its partition 0 has, or will have.
     */
    public static int replicas(MetadataImage image, TopicState topic) {
        return image.control().placement().requested().stream()
                .filter(move ->
                        move.topic().equals(topic.id()) && move.partitions().contains(0))
                .map(move -> move.target().replicas())
                .findFirst()
                .or(() -> image.control()
                        .placed(topic.groups().getFirst())
                        .filter(first -> !first.isAbandoned())
                        .map(DataGroupPlacement::replicas))
                .orElse(Math.max(topic.replicationFactor(), PlacementMachine.REPLICAS));
    }

    /**
     * Assigns partitions to data groups round-robin. The first group depends on the topic, so that topics with few
     * partitions are distributed as well.
     */
    static List<Integer> inTurn(List<Integer> groups, TopicId id, int from, int toExclusive) {
        int start = (int) Long.remainderUnsigned(id.leastSignificantBits(), groups.size());
        return IntStream.range(from, toExclusive)
                .map(partition -> (int) (((long) start + partition) % groups.size()))
                .mapToObj(groups::get)
                .toList();
    }

    private static List<Integer> candidates(MetadataImage image, int replicationFactor) {
        var byReplicas = new TreeMap<Integer, List<Integer>>();
        for (var placement : image.control().placed()) {
            byReplicas
                    .computeIfAbsent(placement.replicas(), _ -> new ArrayList<>())
                    .add(placement.group());
        }
        return byReplicas.isEmpty()
                ? IntStream.range(0, image.dataGroups()).boxed().toList()
                : Objects.requireNonNullElse(byReplicas.ceilingEntry(replicationFactor), byReplicas.lastEntry())
                        .getValue();
    }

    /** The number of partitions that each node has replicas of; empty on a standalone node. */
    public static Map<Integer, Integer> partitionsByNode(MetadataImage image) {
        var byNode = new HashMap<Integer, Integer>();
        for (var placement : image.control().placed()) {
            placement.nodes().forEach(node -> byNode.merge(node, image.partitionsIn(placement.group()), Integer::sum));
        }
        return byNode;
    }
}
