package io.takhin.daemon.port;

import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The number of partitions that a node can host while all of them are in use.
 *
 * @param partitionsMax the number, 0 if unknown
 * @param setting the limiting setting and how to raise it
 */
public record PartitionCapacity(int partitionsMax, String setting) {

    /** A node that does not report its capacity. */
    public static final PartitionCapacity UNKNOWN = new PartitionCapacity(0, "");

    /**
     * Configs of this length need as much memory as a partition: the metadata, the data groups and their snapshots have
     * copies.
     */
    private static final int CONFIG_CHARS_EACH = 100;

    /**
     * The configs with which an operator frees space. A node without spare capacity still accepts them, unless the
     * value is longer than a number.
     */
    private static final Set<String> RELIEVING = Set.of("retention.ms", "retention.bytes", TopicState.PROTECTION);

    private static final int NUMBER_CHARS_MAX = 20;

    /** The number of partitions that need as much memory as the configs of a topic. */
    public static int partitionsFor(Map<String, String> configs) {
        return (int) (TopicState.chars(configs) / CONFIG_CHARS_EACH);
    }

    /**
     * The number of partitions that need as much memory as a change adds to the configs of a topic. It is rounded up,
     * because small changes add up.
     */
    public static int partitionsForChange(Map<String, String> before, Map<String, String> set) {
        var added = new HashMap<>(set);
        added.entrySet().removeIf(config -> {
            var old = before.getOrDefault(config.getKey(), RELIEVING.contains(config.getKey()) ? "" : null);
            return old != null && config.getValue().length() <= Math.max(old.length(), NUMBER_CHARS_MAX);
        });
        return (int) Math.ceilDiv(TopicState.chars(added), CONFIG_CHARS_EACH);
    }

    /**
     * How many of some new partitions each node gets a replica of, rounded up.
     *
     * @param nodes the number of nodes that share the replicas; 0 if every node has all
     */
    public static int share(int partitions, int replicas, int nodes) {
        return nodes == 0 || replicas >= nodes ? partitions : (int) Math.ceilDiv((long) partitions * replicas, nodes);
    }

    /** The rejection if a node can't host the cluster's partitions and {@code more} new ones; empty if it can. */
    public Optional<Rejection> refusal(int nodeId, MetadataImage image, int more) {
        return refusal(nodeId, image, null, more);
    }

    /**
     * The rejection if a node can't host {@code more} new partitions; empty if it can.
     *
     * @param hosted the number of partitions that it has; null for all of the cluster
     */
    public Optional<Rejection> refusal(int nodeId, MetadataImage image, @Nullable Integer hosted, int more) {
        if (partitionsMax == 0) {
            return Optional.empty();
        }
        long ofConfigs = image.configChars() / CONFIG_CHARS_EACH;
        long partitions = more + (hosted == null ? image.partitionCount() : hosted) + ofConfigs;
        var count = partitions + " partitions" + (ofConfigs == 0 ? "" : " (topic configs count as " + ofConfigs + ")");
        return partitions <= partitionsMax
                ? Optional.empty()
                : Optional.of(new Rejection(
                        Rejection.Reason.POLICY_VIOLATION,
                        hosted == null
                                ? "the cluster would have " + count + ", but node " + nodeId + " can host only "
                                        + partitionsMax + ": " + setting
                                : "node " + nodeId + " would have " + count + ", and can host only " + partitionsMax
                                        + ": " + setting));
    }

    /**
     * Whether a new topic is created even if a node has no capacity left. That applies to a coordinator's internal
     * topic with a usual number of partitions, because consumer groups or transactions can't work without it.
     */
    public static boolean isReserved(String topic, int partitions) {
        return TopicNames.isInternal(topic) && partitions <= 200;
    }
}
