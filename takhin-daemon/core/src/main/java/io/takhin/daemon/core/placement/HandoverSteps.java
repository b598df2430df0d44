package io.takhin.daemon.core.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Divides a handover into its {@link HandoverStep}s. Pure. */
public final class HandoverSteps {

    /**
     * The size of a step grows with the cluster, to its number of partitions divided by this value, because each step
     * takes snapshots of all partitions.
     */
    private static final int STEPS = 100;

    private HandoverSteps() {}

    /**
     * Chooses the partitions of the next step. With {@code all}, the steps hand over every partition of the source;
     * otherwise they continue until both groups have equally many. The result is empty when that is reached.
     */
    public static List<PartitionId> next(MetadataImage image, int from, int to, boolean all) {
        int left = image.partitionsIn(from);
        int most = Math.clamp(image.partitionCount() / STEPS, HandoverStep.PART_MAX, HandoverStep.PARTITIONS_MAX);
        int wanted = Math.min(most, all ? left : Math.max(0, left - image.partitionsIn(to)) / 2);
        var next = new ArrayList<PartitionId>();
        // Each topic is first divided evenly. Then each topic with an odd number of partitions gives the target one
        // more partition.
        for (int surplusMin = all ? Integer.MIN_VALUE : 2;
                next.size() < Math.min(wanted, HandoverStep.PART_MAX);
                surplusMin--) {
            for (var topic : image.topicsByName()) {
                take(topic, from, to, surplusMin, wanted, next);
            }
        }
        return next;
    }

    /**
     * Chooses the partitions of the next step among the given ones that the source still has; empty if it has none of
     * them.
     */
    public static List<PartitionId> next(MetadataImage image, int from, List<PartitionId> partitions) {
        return partitions.stream()
                .filter(id -> image.groupOf(id).equals(Optional.of(from)))
                .limit(HandoverStep.PART_MAX)
                .toList();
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
                    number >= 0 && surplus >= surplusMin && next.size() < wanted && taken < HandoverStep.PART_MAX;
                    number--) {
                if (topic.groups().get(number) == from && !next.contains(topic.partition(number))) {
                    next.add(topic.partition(number));
                    surplus -= 2;
                    taken++;
                }
            }
        }
    }
}
