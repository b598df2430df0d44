package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * FindCoordinator: returns the node that leads the partition of a consumer group or transactional id. The first call
 * creates the coordinator's topic.
 */
public record FindCoordinatorHandler(Partitions backend, CoordinatorTopic groups, CoordinatorTopic transactions) {

    private static final int KEYS_MAX = 10_000;

    public CompletableFuture<Reply> handle(RequestContext context, FindCoordinatorRequest request) {
        var topic = topic(request.data().keyType());
        var batched = request.version() >= FindCoordinatorRequest.MIN_BATCHED_VERSION;
        var keys = batched
                ? request.data().coordinatorKeys()
                : List.of(request.data().key());
        if (topic.isEmpty() || keys.size() > KEYS_MAX) {
            return Reply.now(request.getErrorResponse(0, Errors.INVALID_REQUEST.exception()));
        }
        return Futures.each(keys, key -> find(topic.get(), key, context.listenerName))
                .thenApply(found -> Reply.of(batched ? batch(found) : single(found.getFirst())));
    }

    private Optional<CoordinatorTopic> topic(byte type) {
        // Only nodes use the share coordinator, and they find it in their metadata.
        return type == CoordinatorType.GROUP.id()
                ? Optional.of(groups)
                : type == CoordinatorType.TRANSACTION.id() ? Optional.of(transactions) : Optional.empty();
    }

    private CompletableFuture<Coordinator> find(CoordinatorTopic topic, String key, ListenerName listener) {
        return topic.ensure().thenApply(outcome -> answer(key, outcome, topic, listener));
    }

    private Coordinator answer(String key, Outcome<TopicState> outcome, CoordinatorTopic topic, ListenerName listener) {
        // Report errors that need an operator. For all others the client should retry.
        var error = outcome instanceof Outcome.Rejected<TopicState>(var rejection)
                        && rejection.reason() == Rejection.Reason.INVALID_REPLICATION_FACTOR
                ? Errors.INVALID_REPLICATION_FACTOR
                : Errors.COORDINATOR_NOT_AVAILABLE;
        var node = topic.partitionOf(key)
                .flatMap(partition -> Leadership.status(backend, partition))
                .filter(status -> status.leader().isPresent())
                .flatMap(status ->
                        Brokers.find(backend.cluster(), status.leader().getAsInt(), listener));
        return node.map(leader -> FindCoordinatorResponse.prepareCoordinatorResponse(Errors.NONE, key, leader))
                .orElseGet(() -> FindCoordinatorResponse.prepareCoordinatorResponse(error, key, Node.noNode())
                        .setErrorMessage(reason(outcome, topic, listener)));
    }

    private static String reason(Outcome<TopicState> creation, CoordinatorTopic topic, ListenerName listener) {
        return switch (creation) {
            case Outcome.Done<TopicState> _ ->
                "the partition of topic " + topic.name() + " has no leader with listener " + listener.value()
                        + " at the moment";
            case Outcome.Rejected<TopicState>(var rejection) ->
                "topic " + topic.name() + " can't be created: " + rejection.message();
            case Outcome.Unknown<TopicState>(var message) ->
                "topic " + topic.name() + " may not be created yet: " + message;
        };
    }

    private static FindCoordinatorResponse batch(List<Coordinator> found) {
        return new FindCoordinatorResponse(new FindCoordinatorResponseData().setCoordinators(found));
    }

    private static FindCoordinatorResponse single(Coordinator found) {
        return new FindCoordinatorResponse(new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port()));
    }
}
