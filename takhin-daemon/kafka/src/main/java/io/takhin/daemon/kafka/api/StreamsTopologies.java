package io.takhin.daemon.kafka.api;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * Lists the topics in the topology of a Streams application (KIP-1071). Kafka has separate topology classes for
 * requests and responses, so each method has two overloads.
 */
public final class StreamsTopologies {

    private StreamsTopologies() {}

    /** The topics that a subtopology reads. The subtopology has one task for each partition number of these topics. */
    public static Stream<String> sources(StreamsGroupHeartbeatRequestData.Subtopology part) {
        return Stream.concat(
                part.sourceTopics().stream(),
                part.repartitionSourceTopics().stream().map(StreamsGroupHeartbeatRequestData.TopicInfo::name));
    }

    /** The topics that a subtopology reads. The subtopology has one task for each partition number of these topics. */
    public static Stream<String> sources(StreamsGroupDescribeResponseData.Subtopology part) {
        return Stream.concat(
                part.sourceTopics().stream(),
                part.repartitionSourceTopics().stream().map(StreamsGroupDescribeResponseData.TopicInfo::name));
    }

    /** All source, repartition and changelog topics; some may occur twice. */
    public static Stream<String> topics(StreamsGroupHeartbeatRequestData.Topology topology) {
        return topology.subtopologies().stream()
                .flatMap(part -> Stream.of(
                        sources(part),
                        part.repartitionSinkTopics().stream(),
                        part.stateChangelogTopics().stream().map(StreamsGroupHeartbeatRequestData.TopicInfo::name)))
                .flatMap(names -> names);
    }

    /** All source, repartition and changelog topics; some may occur twice. */
    public static Stream<String> topics(StreamsGroupDescribeResponseData.Topology topology) {
        return Stream.ofNullable(topology.subtopologies())
                .flatMap(List::stream)
                .flatMap(part -> Stream.of(
                        sources(part),
                        part.repartitionSinkTopics().stream(),
                        part.stateChangelogTopics().stream().map(StreamsGroupDescribeResponseData.TopicInfo::name)))
                .flatMap(names -> names);
    }
}
