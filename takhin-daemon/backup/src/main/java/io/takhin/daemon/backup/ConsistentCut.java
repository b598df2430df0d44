package io.takhin.daemon.backup;

import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes a {@link Cut}: an end offset for every partition, such that transactions are atomic and committed consumer
 * offsets are valid, although the partitions are in different Raft groups. It does not rely on clocks.
 *
 * <p>End offsets are read in four steps: those of {@code __transaction_state}, of {@code __consumer_offsets}, of all
 * other partitions, and of {@code __transaction_state} again. Each step is linearizable and begins after the previous
 * one has completed. The cut is valid only if the first and the last step return the same offsets. Then every
 * transaction that the cut shows as decided was decided before the other partitions were read, so all of its records
 * and offsets are in the cut. Every other transaction has no commit marker in the cut, and a restore aborts it. Because
 * {@code __consumer_offsets} is read before the records, no committed offset is beyond its partition's end, and
 * whatever a consumer produced before it committed an offset is in the cut too.
 *
 * <p>If there are share groups, {@code __share_group_state} is read between {@code __consumer_offsets} and the records.
 * So each partition that a share group has initialized has its state in the cut, no acknowledged record is beyond its
 * partition's end, and the dead letters of archived records are in the cut.
 *
 * <p>If there is a topic {@code _schemas}, it is read after the records, so the cut has the schema of each record.
 *
 * <p>Under a transactional load, {@code __transaction_state} changes all the time. From the second attempt on, the
 * transaction coordinators therefore delay their writes from the first step to the last, which takes a few round trips.
 * Correctness does not depend on this delay. If it expires early, or a new coordinator writes without knowing of it,
 * the comparison detects the write and the attempt is repeated.
 */
final class ConsistentCut {

    private static final int ATTEMPTS_MAX = 8;
    private static final long FIRST_HOLD_MS = 250;

    /** The maximum delay of a transaction coordinator's writes. It is well below the timeout of those writes. */
    private static final long HOLD_MS_MAX = 2000;

    private ConsistentCut() {}

    /** The partitions that one step reads. */
    enum Part {
        TRANSACTIONS,
        GROUP_OFFSETS,
        SHARE_STATE,
        RECORDS,
        SCHEMAS;

        static Part of(TopicState topic) {
            return switch (topic.name()) {
                case TopicNames.TRANSACTION_STATE -> TRANSACTIONS;
                case TopicNames.CONSUMER_OFFSETS -> GROUP_OFFSETS;
                case TopicNames.SHARE_GROUP_STATE -> SHARE_STATE;
                case TopicNames.SCHEMAS -> SCHEMAS;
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

    /** The cluster that a cut is read from. Each read reflects everything that was acknowledged before it began. */
    interface Cluster {

        MetadataImage metadata() throws IOException;

        /**
         * Reads the offsets of the partitions that belong to one step.
         *
         * @param holdMs how long further writes to {@code __transaction_state} are delayed; 0 cancels such a delay. It
         *     applies only to {@link Part#TRANSACTIONS}
         */
        Offsets offsets(MetadataImage image, Part part, long holdMs);

        /** Builds the cut from the partitions' offsets and the cluster-wide state, such as the metadata. */
        Cut describe(MetadataImage image, List<Cut.Extent> extents, List<String> problems);
    }

    /**
     * Makes a cut. If partitions are unavailable or no attempt succeeds, the result has the offsets that could be read
     * and lists the problems. Such a cut must not become a restore point.
     */
    static Cut of(Cluster cluster) throws IOException {
        for (int attempt = 1; ; attempt++) {
            long holdMs = attempt == 1 ? 0 : Math.min(HOLD_MS_MAX, FIRST_HOLD_MS << (attempt - 2));
            var before = cluster.metadata();
            var transactions = cluster.offsets(before, Part.TRANSACTIONS, holdMs);
            var groups = cluster.offsets(before, Part.GROUP_OFFSETS, 0);
            // Most clusters have no share groups.
            var shares = partitions(before, Part.SHARE_STATE).isEmpty()
                    ? new Offsets(List.of(), List.of())
                    : cluster.offsets(before, Part.SHARE_STATE, 0);
            // The metadata is read again, so that it has every topic that those transactions and offsets refer to.
            var image = cluster.metadata();
            var records = cluster.offsets(image, Part.RECORDS, 0);
            var after = cluster.metadata();
            var schemas = partitions(after, Part.SCHEMAS).isEmpty()
                    ? new Offsets(List.of(), List.of())
                    : cluster.offsets(after, Part.SCHEMAS, 0);
            var again = cluster.offsets(after, Part.TRANSACTIONS, 0);

            var steps = List.of(transactions, groups, shares, records, schemas);
            var problems = Stream.of(transactions, groups, shares, records, schemas, again)
                    .flatMap(step -> step.problems.stream())
                    .distinct()
                    .toList();
            boolean stable = transactions.ends().equals(again.ends())
                    && partitions(before, Part.GROUP_OFFSETS).equals(partitions(image, Part.GROUP_OFFSETS))
                    && partitions(before, Part.SHARE_STATE).equals(partitions(image, Part.SHARE_STATE))
                    && partitions(image, Part.SCHEMAS).equals(partitions(after, Part.SCHEMAS));
            // A partition may be missing only because it was deleted or moved during the attempt. Missing partitions
            // therefore cause a retry if the placement has changed, and are reported otherwise.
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
