package io.takhin.daemon.backup;

import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes a cut through partitions that are in different Raft groups, without any clock.
 *
 * <p>Offsets are read in four steps, each of which is linearizable and begins after the one before has ended: the
 * transaction state, the offsets of consumer groups, all other partitions, and the transaction state again. The cut is
 * only used if the transaction state has not changed in between. Then every transaction that the cut shows as decided
 * was decided before the other partitions were read, so all of its records and offsets are in the cut. Every other
 * transaction has no commit marker in the cut, and a restore aborts it. Because consumer groups are read before the
 * records, no committed offset is beyond its partition's end, and whatever a consumer wrote before it committed is
 * there too.
 *
 * <p>Under a transactional load the state changes all the time. From the second attempt on, the coordinators therefore
 * delay their writes from the first step to the last, which takes a few round trips. That only makes an attempt
 * succeed: a delay that ends early, or a new coordinator that knows of none, is noticed by the comparison.
 */
final class ConsistentCut {

    private static final int ATTEMPTS_MAX = 8;
    private static final long FIRST_HOLD_MS = 250;

    /** Well below the time for which coordinators wait for their writes. */
    private static final long HOLD_MS_MAX = 2000;

    private ConsistentCut() {}

    /** The partitions that one step reads. */
    enum Part {
        TRANSACTIONS,
        GROUP_OFFSETS,
        RECORDS;

        static Part of(TopicState topic) {
            return switch (topic.name()) {
                case "__transaction_state" -> TRANSACTIONS;
                case "__consumer_offsets" -> GROUP_OFFSETS;
                default -> RECORDS;
            };
        }

        Stream<TopicState> topics(MetadataImage image) {
            return image.topics().stream().filter(topic -> of(topic) == this);
        }
    }

    /**
     * The result of a step.
     *
     * @param problems why partitions are missing
     */
    record Offsets(List<Cut.Extent> extents, List<String> problems) {

        Map<PartitionId, Long> ends() {
            return extents.stream().collect(Collectors.toMap(Cut.Extent::id, Cut.Extent::end));
        }
    }

    /** What a cut reads. Each read reflects everything that was acknowledged before it began. */
    interface Cluster {

        MetadataImage metadata() throws IOException;

        /**
         * Reads the offsets of one part of the partitions.
         *
         * @param holdMs for the transaction state: for how long further writes are delayed; 0 ends such a delay
         */
        Offsets offsets(MetadataImage image, Part part, long holdMs);

        /** Completes a cut with what it says about the cluster as a whole. */
        Cut describe(MetadataImage image, List<Cut.Extent> extents, List<String> problems);
    }

    /** Makes a cut, or returns the offsets that are available together with the problems. */
    static Cut of(Cluster cluster) throws IOException {
        for (int attempt = 1; ; attempt++) {
            long holdMs = attempt == 1 ? 0 : Math.min(HOLD_MS_MAX, FIRST_HOLD_MS << (attempt - 2));
            var before = cluster.metadata();
            var transactions = cluster.offsets(before, Part.TRANSACTIONS, holdMs);
            var groups = cluster.offsets(before, Part.GROUP_OFFSETS, 0);
            // Read now, so that it has every topic that those transactions and offsets refer to.
            var image = cluster.metadata();
            var records = cluster.offsets(image, Part.RECORDS, 0);
            var after = cluster.metadata();
            var again = cluster.offsets(after, Part.TRANSACTIONS, 0);

            var steps = List.of(transactions, groups, records);
            var problems = Stream.of(transactions, groups, records, again)
                    .flatMap(step -> step.problems.stream())
                    .distinct()
                    .toList();
            boolean stable = transactions.ends().equals(again.ends())
                    && partitions(before, Part.GROUP_OFFSETS).equals(partitions(image, Part.GROUP_OFFSETS));
            // A partition is also missing if it was deleted or moved meanwhile.
            boolean repeat = problems.isEmpty() ? !stable : !placement(before).equals(placement(after));
            if (!repeat || attempt == ATTEMPTS_MAX) {
                var extents = steps.stream()
                        .flatMap(step -> step.extents.stream())
                        .filter(extent -> image.topic(extent.topic()).isPresent())
                        .toList();
                return cluster.describe(
                        image,
                        extents,
                        repeat && problems.isEmpty()
                                ? List.of("transactions were decided during each of " + attempt + " attempts at a cut")
                                : problems);
            }
        }
    }

    private static Set<PartitionId> partitions(MetadataImage image, Part part) {
        return part.topics(image).flatMap(TopicState::partitions).collect(Collectors.toSet());
    }

    private static Map<TopicId, List<Integer>> placement(MetadataImage image) {
        return image.topics().stream().collect(Collectors.toMap(TopicState::id, TopicState::groups));
    }
}
