package io.takhin.daemon.kafka.group;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.AuthorizedOperations;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.kafka.api.StreamsTopologies;
import io.takhin.daemon.port.ClusterState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/**
 * The handlers of Streams groups (KIP-1071). Kafka's coordinator checks the topology and assigns the tasks. It also
 * names the repartition and changelog topics that are missing; they are created here, before the heartbeat is answered.
 * If that fails, the member gets the reason in its status and logs it, and its next heartbeat tries again.
 */
public final class StreamsGroupHandlers {

    /**
     * Timeout for creating internal topics; shorter than the default heartbeat interval. After it, the heartbeat is
     * answered and the creation continues.
     */
    private static final int CREATION_TIMEOUT_MS = 3000;

    private static final int REPORTED_FAILURES_MAX = 3;

    private final GroupCoordinator coordinator;
    private final ConsumerGroupGrowth growth;
    private final ApiHandler<CreateTopicsRequest> creation;
    private final Predicate<RequestContext> quota;

    /**
     * Creates the handlers.
     *
     * @param creation creates topics as for a request of the member itself, with its permissions and an audit line
     * @param quota counts a new topic for the client that sent a request; false if its quota is used up
     */
    public StreamsGroupHandlers(
            ClusterState backend,
            ConsumerGroupCoordination groups,
            ApiHandler<CreateTopicsRequest> creation,
            Predicate<RequestContext> quota) {
        this.coordinator = groups.coordinator();
        this.growth = new ConsumerGroupGrowth(backend, groups.sizes());
        this.creation = creation;
        this.quota = quota;
    }

    /** The handlers, for the registry. */
    public List<ApiHandler<?>> handlers() {
        return List.of(
                SimpleHandler.<StreamsGroupHeartbeatRequest>responding(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        (context, request) ->
                                heartbeat(context, request).thenApply(StreamsGroupHeartbeatResponse::new)),
                SimpleHandler.<StreamsGroupDescribeRequest>responding(ApiKeys.STREAMS_GROUP_DESCRIBE, this::describe));
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> heartbeat(
            RequestContext context, StreamsGroupHeartbeatRequest request) {
        var problem = Optional.ofNullable(request.data().topology()).flatMap(StreamsGroupHandlers::problem);
        if (problem.isPresent()) {
            return refusal(Errors.STREAMS_INVALID_TOPOLOGY, problem.get());
        }
        return growth.heartbeat(request, context, () -> coordinator.streamsGroupHeartbeat(context, request.data()))
                .thenCompose(result -> createTopics(context, result));
    }

    /**
     * Why a topology is refused. Kafka Streams never reads one topic in two subtopologies; the rule limits the number
     * of tasks to the number of partitions.
     */
    static Optional<String> problem(Topology topology) {
        var sources = new HashSet<String>();
        return StreamsTopologies.topics(topology)
                .filter(name -> Topic.isInternal(name) || !Topic.isValid(name))
                .findFirst()
                .map(name -> Topic.isInternal(name)
                        ? "a topology can't use the internal topic " + name
                        : "\"" + name + "\" is not a valid topic name")
                .or(() -> topology.subtopologies().stream()
                        .flatMap(part -> StreamsTopologies.sources(part).distinct())
                        .filter(name -> !sources.add(name))
                        .findFirst()
                        .map(name -> "topic " + name + " is a source of two subtopologies"));
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> createTopics(
            RequestContext context, StreamsGroupHeartbeatResult result) {
        if (result.creatableTopics().isEmpty()) {
            return CompletableFuture.completedFuture(result.data());
        }
        var data = new CreateTopicsRequestData().setTimeoutMs(CREATION_TIMEOUT_MS);
        var failures = new ArrayList<String>();
        for (CreatableTopic topic : result.creatableTopics().values()) {
            if (quota.test(context)) {
                // A copy, because an element can only be in one of Kafka's collections.
                data.topics().add(topic.duplicate());
            } else {
                failures.add(topic.name() + " (" + Errors.THROTTLING_QUOTA_EXCEEDED.message() + ")");
            }
        }
        var request = new CreateTopicsRequest(data, ApiKeys.CREATE_TOPICS.latestVersion());
        return creation.handle(context, request).thenApply(reply -> {
            if (reply instanceof Reply.Answer(CreateTopicsResponse response)) {
                failures.addAll(failures(response));
            }
            return failures.isEmpty() ? result.data() : withFailures(result.data(), failures);
        });
    }

    /**
     * Describes the topics that could not be created. A topic that exists or timed out is no failure: another member's
     * heartbeat may have created it first, and a creation that timed out may still succeed.
     */
    private static List<String> failures(CreateTopicsResponse response) {
        var expected = Set.of(Errors.NONE, Errors.TOPIC_ALREADY_EXISTS, Errors.REQUEST_TIMED_OUT);
        return response.data().topics().stream()
                .filter(topic -> !expected.contains(Errors.forCode(topic.errorCode())))
                .map(topic -> topic.name() + " ("
                        + new ApiError(topic.errorCode(), topic.errorMessage()).messageWithFallback() + ")")
                .toList();
    }

    private static StreamsGroupHeartbeatResponseData withFailures(
            StreamsGroupHeartbeatResponseData response, List<String> failures) {
        byte missing = StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();
        var detail = "Internal topics could not be created: "
                + failures.stream().sorted().limit(REPORTED_FAILURES_MAX).collect(Collectors.joining(", "))
                + (failures.size() > REPORTED_FAILURES_MAX
                        ? " and " + (failures.size() - REPORTED_FAILURES_MAX) + " more"
                        : "");
        var others = Stream.ofNullable(response.status())
                .flatMap(List::stream)
                .filter(status -> status.statusCode() != missing);
        var failed = new StreamsGroupHeartbeatResponseData.Status()
                .setStatusCode(missing)
                .setStatusDetail(detail);
        return response.setStatus(Stream.concat(others, Stream.of(failed)).toList());
    }

    private CompletableFuture<StreamsGroupDescribeResponse> describe(
            RequestContext context, StreamsGroupDescribeRequest request) {
        var data = request.data();
        var names = data.groupIds().stream().distinct().toList();
        return coordinator
                .streamsGroupDescribe(context, names, data.includeTopologyDescription())
                .thenApply(groups -> {
                    if (data.includeAuthorizedOperations()) {
                        groups.stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
                    }
                    return new StreamsGroupDescribeResponse(
                            new StreamsGroupDescribeResponseData().setGroups(new ArrayList<>(groups)));
                });
    }

    private static CompletableFuture<StreamsGroupHeartbeatResponseData> refusal(Errors error, String message) {
        return CompletableFuture.completedFuture(new StreamsGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message));
    }
}
