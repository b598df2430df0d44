package io.takhin.daemon.kafka.share;

import io.takhin.common.config.Limit;
import io.takhin.common.model.PartitionId;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.Callers;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.fetch.LongPoll;
import io.takhin.daemon.kafka.share.ShareResponses.Acknowledged;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.security.AccessControl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Answers ShareFetch and ShareAcknowledge. A fetch applies its acknowledgements and acquires further records at the
 * same time, and is answered when both are done. Errors of the whole request are thrown as Kafka's exceptions. Owned by
 * the share thread.
 */
final class ShareRequests {

    private static final long WAIT_MS_MAX = TimeUnit.MINUTES.toMillis(5);

    /**
     * The maximum delay before a refusal is sent. The delay is needed because clients repeat a refused request at once.
     */
    private static final long REFUSAL_DELAY_MS_MAX = 500;

    /**
     * The maximum number of topics with missing partitions in a session. A client can choose their ids to collide in
     * hash tables.
     */
    @Limit(of = "Topics with missing partitions in a share session", value = "the client opens a new session")
    private static final int UNKNOWN_MAX = 200;

    private static final ApiError NO_MEMORY = new ApiError(
            Errors.UNKNOWN_SERVER_ERROR, "the share groups use all memory that they may have on this node");

    private final ShareNode node;
    private final AccessControl access;
    private final int bytesMax;
    private final LedPartitions partitions;
    private final ShareSessions sessions;

    /**
     * Starts without sessions.
     *
     * @param bytesMax maximum size of the records in a response; a single larger batch is still returned
     */
    ShareRequests(ShareNode node, AccessControl access, int bytesMax) {
        this.node = node;
        this.access = access;
        this.bytesMax = bytesMax;
        this.partitions = new LedPartitions(node);
        this.sessions = new ShareSessions(partitions, node.memory());
    }

    CompletableFuture<? extends AbstractResponse> fetch(RequestContext context, ShareFetchRequest request) {
        var data = request.data();
        requireIds(data.groupId(), data.memberId());
        var limits = limits(data);
        var added = added(data);
        var acknowledgements = Acknowledgements.of(data);
        int epoch = data.shareSessionEpoch();
        boolean opens = epoch == ShareRequestMetadata.INITIAL_EPOCH;
        require(!opens || acknowledgements.isEmpty(), "the first request of a session can't acknowledge records");
        var session = opens
                ? sessions.open(data.groupId(), data.memberId(), context.connectionId(), context.clientAddress())
                : sessions.resume(data.groupId(), data.memberId(), epoch);
        boolean ends = epoch == ShareRequestMetadata.FINAL_EPOCH;
        if (!ends && (hasManyUnknown(session, added) || !session.update(added, forgotten(data)))) {
            var _ = sessions.close(session);
            return new CompletableFuture<AbstractResponse>()
                    .completeOnTimeout(
                            request.getErrorResponse(0, Errors.SHARE_SESSION_LIMIT_REACHED.exception()),
                            Math.min(data.maxWaitMs(), REFUSAL_DELAY_MS_MAX),
                            TimeUnit.MILLISECONDS);
        }
        var acknowledged = acknowledge(context, session, acknowledgements, data.isRenewAck(), ends);
        var deliveries = ends || data.isRenewAck() || data.maxRecords() == 0 || data.maxBytes() == 0
                ? CompletableFuture.completedFuture(Map.<PartitionId, Delivery>of())
                : LongPoll.start(
                        poll(context, session, limits), node.thread(), Math.min(data.maxWaitMs(), WAIT_MS_MAX));
        var response = deliveries.thenCombine(acknowledged, responses(context, session)::fetch);
        var _ = response.whenComplete((_, _) -> deliveries.cancel(false));
        return response;
    }

    CompletableFuture<? extends AbstractResponse> acknowledge(RequestContext context, ShareAcknowledgeRequest request) {
        var data = request.data();
        requireIds(data.groupId(), data.memberId());
        var session = sessions.resume(data.groupId(), data.memberId(), data.shareSessionEpoch());
        boolean ends = data.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH;
        return acknowledge(context, session, Acknowledgements.of(data), data.isRenewAck(), ends)
                .thenApply(responses(context, session)::acknowledge);
    }

    void disconnected(String connectionId) {
        sessions.disconnected(connectionId);
    }

    /**
     * Whether a session would have too many topics with missing partitions. Checked only if the request adds a missing
     * partition, because a client can't choose the ids of deleted topics.
     */
    private boolean hasManyUnknown(ShareSession session, List<PartitionId> added) {
        var image = node.backend().metadata();
        Predicate<PartitionId> isMissing = id -> image.topic(id.topicId())
                .filter(topic -> TopicIds.has(topic, id.partition()))
                .isEmpty();
        return added.stream().anyMatch(isMissing)
                && Stream.concat(added.stream(), session.rotated().stream())
                        .filter(isMissing)
                        .map(PartitionId::topicId)
                        .distinct()
                        .skip(UNKNOWN_MAX)
                        .findAny()
                        .isPresent();
    }

    /** Applies acknowledgements. If the session {@code ends}, the member's other records are released afterwards. */
    private CompletableFuture<List<Acknowledged>> acknowledge(
            RequestContext context, ShareSession session, List<Acknowledgements> all, boolean renews, boolean ends) {
        var results = Futures.each(
                all,
                each -> acknowledge(context, session, each, renews).thenApply(error -> {
                    if (error.isSuccess()) {
                        each.count(node.counts());
                    }
                    return new Acknowledged(each.topicId(), each.partition(), error);
                }));
        return ends
                ? results.thenComposeAsync(done -> sessions.close(session).thenApply(_ -> done), node.thread())
                : results;
    }

    private CompletableFuture<ApiError> acknowledge(
            RequestContext context, ShareSession session, Acknowledgements each, boolean renews) {
        var topic = node.backend().metadata().topic(TopicIds.id(each.topicId()));
        var error = each.problem(renews)
                .map(problem -> new ApiError(Errors.INVALID_REQUEST, problem))
                .orElseGet(() -> check(context, topic, each.partition()));
        if (error.isFailure() || each.batches().isEmpty()) {
            return CompletableFuture.completedFuture(error);
        }
        return partitions
                .find(session.group(), topic.orElseThrow().partition(each.partition()))
                .map(partition -> partition.acknowledge(session.member(), each.batches()))
                .orElseGet(() -> CompletableFuture.completedFuture(Acknowledgements.NOT_ACQUIRED));
    }

    private SharePoll poll(RequestContext context, ShareSession session, Demand limits) {
        var readable = new LinkedHashMap<PartitionId, LedPartition>();
        var refused = new LinkedHashMap<PartitionId, Delivery>();
        var image = node.backend().metadata();
        for (var id : session.rotated()) {
            var topic = image.topic(id.topicId());
            var error = check(context, topic, id.partition());
            if (error.isFailure()) {
                refused.put(id, Delivery.failed(error));
            } else {
                session.partition(topic.orElseThrow().name(), id)
                        .ifPresentOrElse(
                                partition -> readable.put(id, partition),
                                () -> refused.put(id, Delivery.failed(NO_MEMORY)));
            }
        }
        return new SharePoll(node.backend(), session, readable, refused, limits);
    }

    /** Whether the client may read a partition from this node. */
    private ApiError check(RequestContext context, Optional<TopicState> topic, int partition) {
        Errors error;
        if (topic.isEmpty()) {
            error = Errors.UNKNOWN_TOPIC_ID;
        } else if (access.active()
                && !access.allows(
                        Callers.of(context),
                        Operation.READ,
                        ResourceType.TOPIC,
                        topic.get().name())) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (!TopicIds.has(topic.get(), partition)) {
            error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else {
            error = Leadership.check(node.backend(), topic.get().partition(partition), -1);
        }
        return error == Errors.NONE ? ApiError.NONE : new ApiError(error);
    }

    private ShareResponses responses(RequestContext context, ShareSession session) {
        int lockMs = node.locks()
                .configs()
                .recordLockDurationMsOrDefault(
                        session.group(), node.settings().share().shareGroupRecordLockDurationMs());
        return new ShareResponses(node.backend(), context.listenerName, lockMs);
    }

    private Demand limits(ShareFetchRequestData data) {
        require(data.maxRecords() >= 0 && data.maxBytes() >= 0, "a limit is negative");
        var mode = Arrays.stream(ShareAcquireMode.values())
                .filter(known -> known.id() == data.shareAcquireMode())
                .findFirst()
                .orElseThrow(() -> Errors.INVALID_REQUEST.exception("unknown acquire mode " + data.shareAcquireMode()));
        int maxBytes = Math.min(data.maxBytes(), bytesMax);
        return new Demand(
                mode,
                Math.max(1, data.batchSize()),
                data.maxRecords(),
                Math.min(data.minBytes(), maxBytes),
                maxBytes,
                true);
    }

    private static List<PartitionId> added(ShareFetchRequestData data) {
        var added = new ArrayList<PartitionId>();
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                require(partition.partitionIndex() >= 0, "a partition is negative");
                added.add(new PartitionId(TopicIds.id(topic.topicId()), partition.partitionIndex()));
            }
        }
        return added;
    }

    private static List<PartitionId> forgotten(ShareFetchRequestData data) {
        return data.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition >= 0)
                        .map(partition -> new PartitionId(TopicIds.id(topic.topicId()), partition)))
                .toList();
    }

    private static void requireIds(@Nullable String group, @Nullable String member) {
        require(group != null && !group.isEmpty(), "the group id is empty");
        require(member != null && !member.isEmpty(), "the member id is empty");
    }

    private static void require(boolean valid, String problem) {
        if (!valid) {
            throw Errors.INVALID_REQUEST.exception(problem);
        }
    }
}
