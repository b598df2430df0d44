package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.daemon.mirror.SourceConsumerGroups.SourceGroup;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Reads the committed offsets of consumer groups at a source. */
final class OffsetFetches {

    /** The first version with several consumer groups in a request, which Kafka has since 3.0 (KIP-709). */
    private static final int BATCHED = 8;

    private static final int GROUPS_PER_BATCH = 25;

    private OffsetFetches() {}

    /** The answer for a partition; the offset is negative if there is none. */
    record Offset(String topic, int partition, long offset, String metadata, short errorCode) {

        /** Whether an open transaction may replace this offset. */
        boolean isUnstable() {
            return errorCode == Errors.UNSTABLE_OFFSET_COMMIT.code();
        }
    }

    /**
     * The stable offsets of the consumer groups of a coordinator, by name. Callers must request those that are missing
     * with {@link #of}, which also reports the reason: an old source, a response that is too large, or a refusal.
     */
    static Map<String, List<Offset>> batch(SourceCluster source, List<SourceGroup> groups) {
        var coordinator = groups.getFirst().coordinator();
        var found = new HashMap<String, List<Offset>>();
        try {
            var api = source.call(coordinator, new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                    .apiKeys()
                    .find(ApiKeys.OFFSET_FETCH.id);
            if (api == null || api.maxVersion() < BATCHED) {
                return found;
            }
            var request = new OffsetFetchRequestData().setRequireStable(true);
            groups.forEach(group -> request.groups()
                    .add(new OffsetFetchRequestGroup().setGroupId(group.name()).setTopics(null)));
            for (var group : source.call(coordinator, request, BATCHED, OffsetFetchResponseData.class)
                    .groups()) {
                if (group.errorCode() == Errors.NONE.code()) {
                    found.put(
                            group.groupId(),
                            group.topics().stream()
                                    .flatMap(topic -> topic.partitions().stream()
                                            .map(each -> new Offset(
                                                    topic.name(),
                                                    each.partitionIndex(),
                                                    each.committedOffset(),
                                                    each.metadata() == null ? "" : each.metadata(),
                                                    each.errorCode())))
                                    .toList());
                }
            }
            return found;
        } catch (IOException e) {
            return Map.of();
        }
    }

    /**
     * The committed offsets of a consumer group.
     *
     * @param unstable whether an open transaction may replace some
     */
    record Fetched(Map<NamedPartition, Committed> offsets, boolean unstable) {}

    /** Divides consumer groups into lists with the same coordinator, one for each call of {@link #batch}. */
    static List<List<SourceGroup>> batches(Collection<SourceGroup> groups) {
        return groups.stream().collect(Collectors.groupingBy(SourceGroup::coordinator)).values().stream()
                .flatMap(own -> own.stream().gather(Gatherers.windowFixed(GROUPS_PER_BATCH)))
                .toList();
    }

    /** The offsets of a consumer group. Requests them from the source unless {@code batch} has them. */
    static Fetched of(SourceCluster source, SourceGroup group, Map<String, List<Offset>> batch) throws IOException {
        var batched = batch.get(group.name());
        var stable = batched == null ? single(source, group.coordinator(), group.name(), true) : batched;
        boolean unstable = stable.stream().anyMatch(Offset::isUnstable);
        var offsets = new LinkedHashMap<NamedPartition, Committed>();
        for (var offset : unstable ? single(source, group.coordinator(), group.name(), false) : stable) {
            SourceConnection.require(offset.errorCode(), "its offsets");
            var partition = new NamedPartition(offset.topic(), offset.partition());
            if (offset.offset() >= 0 && offset.partition() >= 0) {
                offsets.put(partition, new Committed(partition, offset.offset(), offset.metadata()));
            }
        }
        return new Fetched(offsets, unstable);
    }

    /** The offsets of one consumer group. Unless they must be stable, open transactions are ignored. */
    private static List<Offset> single(SourceCluster source, HostPort coordinator, String group, boolean stable)
            throws IOException {
        var request =
                new OffsetFetchRequestData().setGroupId(group).setTopics(null).setRequireStable(stable);
        var response = source.call(coordinator, request, BATCHED - 1, OffsetFetchResponseData.class);
        SourceConnection.require(response.errorCode(), "its offsets");
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(each -> new Offset(
                                topic.name(),
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.metadata() == null ? "" : each.metadata(),
                                each.errorCode())))
                .toList();
    }
}
