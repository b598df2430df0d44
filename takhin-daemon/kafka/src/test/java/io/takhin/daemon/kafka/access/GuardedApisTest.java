package io.takhin.daemon.kafka.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.security.AccessRule;
import io.takhin.daemon.security.AuditLog;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GuardedApisTest {

    private record Answering<T extends AbstractRequest>(ApiKeys key, Function<T, AbstractResponse> answer)
            implements ApiHandler<T> {
        @Override
        public CompletableFuture<Reply> handle(RequestContext context, T request) {
            return Reply.now(answer.apply(request));
        }
    }

    /** The response to a client that may access the resources "mine" and "public". */
    @SuppressWarnings("unchecked") // The guarded handler has the same request type.
    private static <T extends AbstractRequest> AbstractResponse ask(T request, Function<T, AbstractResponse> answer)
            throws Exception {
        var guarded = new GuardedApis(
                        new AccessRule((_, name) -> Set.of("", "mine", "public").contains(name)),
                        new AuditLog(),
                        () -> MetadataImage.EMPTY)
                .guard(List.of(new Answering<>(request.apiKey(), answer)));
        var reply = ((ApiHandler<T>) guarded.getFirst())
                .handle(TestContexts.of(request.apiKey(), request.version()), request)
                .get(10, TimeUnit.SECONDS);
        return ((Reply.Answer) reply).response();
    }

    /** Kafka's linked collections can need quadratic time for similar names. */
    @Test
    @Tag("long")
    void refusesManySimilarTopicsInAShortTime() throws Exception {
        // Given
        var topics = IntStream.range(0, 400_000)
                .mapToObj(i -> new MetadataRequestTopic().setName(i == 7 ? "mine" : "t%06d".formatted(i)))
                .collect(Collectors.toCollection(ArrayList::new));
        var request =
                new MetadataRequest(new MetadataRequestData().setTopics(topics), ApiKeys.METADATA.latestVersion());

        // When
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        var response = (MetadataResponse) ask(request, remaining -> {
            var data = new MetadataResponseData();
            remaining
                    .data()
                    .topics()
                    .forEach(topic -> data.topics().add(new MetadataResponseTopic().setName(topic.name())));
            return new MetadataResponse(data, remaining.version());
        });

        long cpuMs = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1_000_000;

        // Then
        assertTrue(cpuMs < 3000, () -> cpuMs + " ms");
        assertEquals(Errors.NONE, response.errors().getOrDefault("mine", Errors.NONE));
        assertEquals(399_999, response.errors().size());
        assertEquals(400_000, response.data().topics().size());
        assertEquals(
                Set.of(Errors.TOPIC_AUTHORIZATION_FAILED),
                Set.copyOf(response.errors().values()));
    }

    @Test
    void findsTheCoordinatorsOfAllowedGroupsOnly() throws Exception {
        // Given
        var request = new FindCoordinatorRequest.Builder(
                        new FindCoordinatorRequestData().setCoordinatorKeys(new ArrayList<>(List.of("mine", "hidden"))))
                .build((short) 4);

        // When
        var response = (FindCoordinatorResponse) ask(request, remaining -> {
            var found = remaining.data().coordinatorKeys().stream()
                    .map(key -> FindCoordinatorResponse.prepareCoordinatorResponse(
                            Errors.NONE, key, new Node(1, "localhost", 9092)))
                    .map(CompletableFuture::completedFuture)
                    .toList();
            return new FindCoordinatorResponse(new FindCoordinatorResponseData()
                    .setCoordinators(Futures.all(found).join()));
        });

        // Then
        var errors = new TreeMap<String, Errors>();
        response.coordinators().forEach(each -> errors.put(each.key(), Errors.forCode(each.errorCode())));
        assertEquals(Map.of("mine", Errors.NONE, "hidden", Errors.GROUP_AUTHORIZATION_FAILED), errors);
    }

    @Test
    void fetchesTheOffsetsOfAllowedGroupsOnly() throws Exception {
        // Given
        var groups = new ArrayList<OffsetFetchRequestGroup>();
        for (var name : List.of("mine", "hidden")) {
            groups.add(new OffsetFetchRequestGroup().setGroupId(name).setTopics(null));
        }
        var request = OffsetFetchRequest.Builder.forTopicNames(new OffsetFetchRequestData().setGroups(groups), false)
                .build((short) 8);

        // When
        var response = (OffsetFetchResponse) ask(request, remaining -> {
            var found = new ArrayList<OffsetFetchResponseGroup>();
            remaining.groups().forEach(group -> found.add(new OffsetFetchResponseGroup().setGroupId(group.groupId())));
            return new OffsetFetchResponse.Builder(found).build((short) 8);
        });

        // Then
        var errors = new TreeMap<String, Errors>();
        response.data().groups().forEach(each -> errors.put(each.groupId(), Errors.forCode(each.errorCode())));
        assertEquals(Map.of("mine", Errors.NONE, "hidden", Errors.GROUP_AUTHORIZATION_FAILED), errors);
    }

    @Test
    void doesNotDescribeConsumerGroupsWithHiddenTopics() throws Exception {
        // Given
        var request = new ConsumerGroupDescribeRequest.Builder(
                        new ConsumerGroupDescribeRequestData().setGroupIds(new ArrayList<>(List.of("mine", "public"))))
                .build((short) 1);

        // When
        var response = (ConsumerGroupDescribeResponse) ask(request, _ -> {
            var found = new ArrayList<DescribedGroup>();
            found.add(described("mine", "public"));
            found.add(described("public", "secret"));
            return new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData().setGroups(found));
        });

        // Then
        var groups = response.data().groups();
        assertEquals(described("mine", "public"), groups.getFirst());
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), groups.getLast().errorCode());
        assertEquals(List.of(), groups.getLast().members());
    }

    private static DescribedGroup described(String group, String topic) {
        var partitions = new ConsumerGroupDescribeResponseData.TopicPartitions().setTopicName(topic);
        return new DescribedGroup()
                .setGroupId(group)
                .setMembers(List.of(new ConsumerGroupDescribeResponseData.Member()
                        .setTargetAssignment(new ConsumerGroupDescribeResponseData.Assignment()
                                .setTopicPartitions(List.of(partitions)))));
    }

    @Test
    void omitsHiddenTopicsOfTransactions() throws Exception {
        // Given
        var request = new DescribeTransactionsRequest.Builder(
                        new DescribeTransactionsRequestData().setTransactionalIds(new ArrayList<>(List.of("mine"))))
                .build((short) 0);

        // When
        var response = (DescribeTransactionsResponse) ask(request, _ -> {
            var state = new TransactionState().setTransactionalId("mine");
            state.topics().add(new TopicData().setTopic("public"));
            state.topics().add(new TopicData().setTopic("secret"));
            return new DescribeTransactionsResponse(
                    new DescribeTransactionsResponseData().setTransactionStates(List.of(state)));
        });

        // Then
        var topics = response.data().transactionStates().getFirst().topics();
        assertEquals(List.of("public"), topics.stream().map(TopicData::topic).toList());
    }
}
