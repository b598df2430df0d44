package io.takhin.common.snapshot;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.json.Doc;
import io.takhin.common.security.Authorization;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The header of a snapshot file.")
public record SnapshotHeader(
        @Doc("The cluster it was taken from.") String clusterId,
        @Doc("Creation time in ms since the epoch.") long createdAtMs,

        @Doc("The highest Raft term, which is the highest leader epoch; 0 without consensus.")
        long term,

        @Doc("Broker configs that were set at run time, for all nodes or for one.")
        List<NodeConfig> configs,

        @Doc("The topics, by name.") List<TopicDefinition> topics,

        @Doc("The partitions whose records follow, with their offsets.")
        List<Range> ranges,

        @Doc("What protected the cluster, and protects a restored one; absent if unknown.") @Nullable
        Security security) {

    /** Copies the lists. */
    public SnapshotHeader {
        configs = List.copyOf(configs);
        topics = List.copyOf(topics);
        ranges = List.copyOf(ranges);
    }

    /** The two halves of the topics and ranges. Only the first has the broker configs and the security settings. */
    List<SnapshotHeader> halves() {
        int topic = topics.size() / 2;
        int range = ranges.size() / 2;
        return List.of(
                new SnapshotHeader(
                        clusterId,
                        createdAtMs,
                        term,
                        configs,
                        topics.subList(0, topic),
                        ranges.subList(0, range),
                        security),
                new SnapshotHeader(
                        clusterId,
                        createdAtMs,
                        term,
                        List.of(),
                        topics.subList(topic, topics.size()),
                        ranges.subList(range, ranges.size()),
                        null));
    }

    static SnapshotHeader join(List<SnapshotHeader> parts) {
        var first = parts.getFirst();
        return new SnapshotHeader(
                first.clusterId,
                first.createdAtMs,
                first.term,
                first.configs,
                parts.stream().flatMap(part -> part.topics.stream()).toList(),
                parts.stream().flatMap(part -> part.ranges.stream()).toList(),
                first.security);
    }

    @Doc("The security settings of a cluster.")
    public record Security(
            @Doc("Whether permissions are ignored, logged or enforced.")
            Authorization authorization,

            @Doc("Whether nodes accept only TLS connections from each other.")
            boolean nodeTls) {}

    @Doc("A partition.")
    public record Range(
            @Doc("Its topic.") String topic,
            @Doc("Its number.") int partition,
            @Doc("The first offset.") long start,
            @Doc("The end offset.") long end) {}
}
