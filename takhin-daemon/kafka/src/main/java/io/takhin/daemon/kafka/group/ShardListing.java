package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Answers ListGroups. Kafka's coordinator lists the shards that it has at the moment, and does not say which these are,
 * so the answers of all nodes together can lack a shard that is moving. A node therefore names the partitions that it
 * expects in a tagged field (KIP-482), and gets exactly their consumer groups, or a retriable error. Thread-safe.
 *
 * @param resignations how many shards the coordinator has been told to unload
 */
record ShardListing(GroupCoordinator coordinator, CoordinatorTopic topic, LongSupplier resignations) {

    private static final int PARTITIONS_TAG = 1000;
    private static final Set<Errors> LOADED = Set.of(Errors.NONE, Errors.GROUP_ID_NOT_FOUND);

    /** A request for all consumer groups in these partitions of the coordinator's topic. */
    static ListGroupsRequest request(BitSet partitions) {
        var data = new ListGroupsRequestData();
        data.unknownTaggedFields().add(new RawTaggedField(PARTITIONS_TAG, partitions.toByteArray()));
        return new ListGroupsRequest.Builder(data).build();
    }

    CompletableFuture<ListGroupsResponseData> list(RequestContext context, ListGroupsRequestData request) {
        var expected = expected(request);
        var state = topic.state();
        if (expected.isEmpty()) {
            return state.isEmpty()
                    ? CompletableFuture.completedFuture(new ListGroupsResponseData())
                    : coordinator.listGroups(context, request);
        }
        return state.isEmpty() || expected.get().length() > state.get().partitionCount()
                ? CompletableFuture.completedFuture(incomplete())
                : list(context, request, expected.get().stream().boxed().collect(Collectors.toSet()));
    }

    /**
     * Probes the shards to check that they are loaded, then lists their consumer groups. Returns a retriable error if
     * any shard is unloaded before the list is complete.
     */
    private CompletableFuture<ListGroupsResponseData> list(
            RequestContext context, ListGroupsRequestData request, Set<Integer> partitions) {
        long before = resignations.getAsLong();
        return coordinator
                .describeGroups(context, topic.probeNames(partitions, UnaryOperator.identity()))
                .thenCompose(probes ->
                        probes.stream().allMatch(probe -> LOADED.contains(Errors.forCode(probe.errorCode())))
                                ? coordinator.listGroups(context, request)
                                : CompletableFuture.completedFuture(incomplete()))
                .thenApply(answer ->
                        resignations.getAsLong() == before ? answer.setGroups(in(partitions, answer)) : incomplete());
    }

    private List<ListGroupsResponseData.ListedGroup> in(Set<Integer> partitions, ListGroupsResponseData answer) {
        return answer.groups().stream()
                .filter(group ->
                        partitions.contains(topic.partitionFor(group.groupId()).orElse(-1)))
                .toList();
    }

    private static Optional<BitSet> expected(ListGroupsRequestData request) {
        return request.unknownTaggedFields().stream()
                .filter(field -> field.tag() == PARTITIONS_TAG)
                .findFirst()
                .map(field -> BitSet.valueOf(field.data()));
    }

    private static ListGroupsResponseData incomplete() {
        return new ListGroupsResponseData().setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }
}
