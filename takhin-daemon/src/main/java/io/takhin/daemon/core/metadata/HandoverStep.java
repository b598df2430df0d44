package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One step of a split, a merge or a recovery: a set of partitions that is handed over from one data group to another on
 * the same nodes. No record is copied. The source stops appending to the partitions' logs, and the target continues
 * them.
 *
 * @param from the number of the source
 * @param to the number of the target
 */
public record HandoverStep(int from, int to, List<PartitionId> partitions) {

    /** Maximum number of partitions in one step. They accept no records while they are handed over. */
    public static final int PARTITIONS_MAX = 1000;

    /** Maximum number of partitions whose state travels in one entry, and so of one topic in a step. */
    public static final int PART_MAX = 50;

    /**
     * Each step takes snapshots of all partitions, so steps grow with the cluster, to this fraction of its partitions.
     */
    private static final int STEPS = 100;

    /** Copies the list. */
    public HandoverStep {
        partitions = List.copyOf(partitions);
    }

    /**
     * Chooses the partitions of the next step. With {@code all}, the steps hand over every partition of the source;
     * otherwise they continue until both groups have equally many. The result has no partitions when that is reached.
     */
    public static HandoverStep next(MetadataImage image, int from, int to, boolean all) {
        int left = image.partitionsIn(from);
        int most = Math.clamp(image.partitionCount() / STEPS, PART_MAX, PARTITIONS_MAX);
        int wanted = Math.min(most, all ? left : Math.max(0, left - image.partitionsIn(to)) / 2);
        var next = new ArrayList<PartitionId>();
        // First each topic is divided evenly. Then topics with an odd number of partitions give one more.
        for (int surplusMin = all ? Integer.MIN_VALUE : 2; next.size() < Math.min(wanted, PART_MAX); surplusMin--) {
            for (var topic : image.topicsByName()) {
                take(topic, from, to, surplusMin, wanted, next);
            }
        }
        return new HandoverStep(from, to, next);
    }

    /** Chooses the next of these partitions that the first group still has; none if it has none of them. */
    public static HandoverStep next(MetadataImage image, int from, int to, List<PartitionId> partitions) {
        return new HandoverStep(
                from,
                to,
                partitions.stream()
                        .filter(id -> image.groupOf(id).equals(Optional.of(from)))
                        .limit(PART_MAX)
                        .toList());
    }

    /**
     * Adds partitions of a topic to {@code next} while the first group has at least {@code surplusMin} more of that
     * topic's partitions than the second, up to {@code wanted} in total.
     */
    private static void take(TopicState topic, int from, int to, int surplusMin, int wanted, List<PartitionId> next) {
        if (next.size() < wanted) {
            long taken =
                    next.stream().filter(id -> id.topicId().equals(topic.id())).count();
            long surplus =
                    Collections.frequency(topic.groups(), from) - Collections.frequency(topic.groups(), to) - 2 * taken;
            for (int number = topic.partitionCount() - 1;
                    number >= 0 && surplus >= surplusMin && next.size() < wanted && taken < PART_MAX;
                    number--) {
                if (topic.groups().get(number) == from && !next.contains(topic.partition(number))) {
                    next.add(topic.partition(number));
                    surplus -= 2;
                    taken++;
                }
            }
        }
    }

    /**
     * Divides the partitions into at least one part of up to {@link #PART_MAX}. All those of a topic are in the same
     * part.
     */
    public List<List<PartitionId>> parts() {
        var parts = new ArrayList<List<PartitionId>>(List.of(new ArrayList<>()));
        for (var ofTopic : partitions.stream()
                .collect(Collectors.groupingBy(PartitionId::topicId, LinkedHashMap::new, Collectors.toList()))
                .values()) {
            if (parts.getLast().size() + ofTopic.size() > PART_MAX) {
                parts.add(new ArrayList<>());
            }
            parts.getLast().addAll(ofTopic);
        }
        return parts;
    }

    /** The topics of the partitions, except for those that were deleted. */
    public List<TopicState> topics(MetadataImage image) {
        return partitions.stream()
                .map(PartitionId::topicId)
                .distinct()
                .flatMap(id -> image.topic(id).stream())
                .toList();
    }

    /** Whether a partition of this topic changes its group. */
    public boolean has(TopicState topic) {
        return partitions.stream().anyMatch(partition -> partition.topicId().equals(topic.id()));
    }

    /** The topic with the changed partitions in their next group. */
    public TopicState handedOver(TopicState topic) {
        var groups = new ArrayList<>(topic.groups());
        partitions.stream()
                .filter(partition -> partition.topicId().equals(topic.id()))
                .forEach(partition -> groups.set(partition.partition(), to));
        return topic.withGroups(groups);
    }
}
