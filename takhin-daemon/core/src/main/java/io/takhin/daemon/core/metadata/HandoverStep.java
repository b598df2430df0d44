package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One step of a split, a merge or a recovery: a set of partitions that is handed over from one data group to another on
 * the same nodes. No record is copied. The source stops appending to the partitions' logs, and the target continues
 * them.
 *
 * @param from the number of the source
 * @param to the number of the target
 * @param epochShift what is added to the {@link Generation#epochBase} of each partition, see {@link #epochShift(int,
 *     int)}
 * @param recovers whether the source has lost its majority, so that the partitions may lose their last records
 */
public record HandoverStep(int from, int to, List<PartitionId> partitions, int epochShift, boolean recovers) {

    /**
     * The leader epochs that a handover skips. The source may hold elections until all nodes know that the step has
     * ended, and clients ignore a leader with a lower epoch than they have seen (KIP-320).
     */
    private static final int EPOCHS_SKIPPED = 1000;

    /** Maximum number of partitions in one step. They accept no records while they are handed over. */
    public static final int PARTITIONS_MAX = 1000;

    /**
     * Maximum number of partitions whose state is sent in one log entry. This also limits the partitions of one topic
     * in a step.
     */
    public static final int PART_MAX = 50;

    /** Copies the list. */
    public HandoverStep {
        partitions = List.copyOf(partitions);
    }

    /** A step of a split or a merge. */
    public HandoverStep(int from, int to, List<PartitionId> partitions, int epochShift) {
        this(from, to, partitions, epochShift, false);
    }

    /**
     * Divides the partitions into one or more parts of at most {@link #PART_MAX}. The partitions of a topic are all in
     * the same part.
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

    /** Whether this step hands over a partition of the topic. */
    public boolean has(TopicState topic) {
        return partitions.stream().anyMatch(partition -> partition.topicId().equals(topic.id()));
    }

    /** The shift with which the target continues the leader epochs of the source, given the present term of each. */
    public static int epochShift(int sourceTerm, int targetTerm) {
        return sourceTerm + EPOCHS_SKIPPED - targetTerm;
    }

    /**
     * Returns the topic with this step's partitions in the target data group and in their next generation, given the
     * {@link MetadataIndex#range}.
     */
    public TopicState handedOver(TopicState topic, int range) {
        var numbers = partitions.stream()
                .filter(partition -> partition.topicId().equals(topic.id()))
                .map(PartitionId::partition)
                .collect(Collectors.toSet());
        return topic.handedOver(
                numbers::contains,
                to,
                last -> recovers ? last.next(epochShift).recoveredIn(range) : last.next(epochShift));
    }
}
