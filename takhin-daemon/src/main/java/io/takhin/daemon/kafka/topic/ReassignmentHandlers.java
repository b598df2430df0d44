package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.Reassignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.log.PartitionReplicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Handles reassignments of partitions (KIP-455). Replicas move with their data group, so reassigning one partition
 * moves all partitions of that data group to the same nodes. If a request has several reassignments for one data group,
 * the first one counts.
 */
public record ReassignmentHandlers(Backend backend) {

    private static final String EVERYWHERE =
            "every voter has all partitions; in a cluster of more than three, takhin cluster balance distributes them";

    /** Lists the partitions whose replicas are moving. */
    public CompletableFuture<Reply> list(RequestContext context, ListPartitionReassignmentsRequest request) {
        var wanted = request.data().topics();
        var topics = wanted == null
                ? backend.metadata().topicsByName().stream()
                        .map(topic -> ongoing(topic, IntStream.range(0, topic.partitionCount())))
                : wanted.stream().flatMap(this::ongoing);
        return Reply.now(new ListPartitionReassignmentsResponse(new ListPartitionReassignmentsResponseData()
                .setTopics(topics.filter(topic -> !topic.partitions().isEmpty()).toList())));
    }

    private Stream<OngoingTopicReassignment> ongoing(ListPartitionReassignmentsTopics wanted) {
        return backend.metadata().topic(wanted.name()).stream()
                .map(topic -> ongoing(
                        topic,
                        wanted.partitionIndexes().stream()
                                .mapToInt(Integer::intValue)
                                .filter(number -> TopicIds.has(topic, number))));
    }

    private OngoingTopicReassignment ongoing(TopicState topic, IntStream partitions) {
        return new OngoingTopicReassignment()
                .setName(topic.name())
                .setPartitions(partitions
                        .boxed()
                        .flatMap(number -> ongoing(topic, number).stream())
                        .toList());
    }

    private Optional<OngoingPartitionReassignment> ongoing(TopicState topic, int number) {
        var now = replicas(topic, number);
        return placement(topic, number)
                .filter(next -> isMoving(next, now))
                .map(next -> new OngoingPartitionReassignment()
                        .setPartitionIndex(number)
                        .setReplicas(Stream.concat(next.ordered(next.nodes()).stream(), next.removing(now).stream())
                                .toList())
                        .setAddingReplicas(next.adding(now))
                        .setRemovingReplicas(next.removing(now)));
    }

    private Optional<DataGroupPlacement> placement(TopicState topic, int number) {
        return backend.metadata().control().placed(topic.groups().get(number));
    }

    private static boolean isMoving(DataGroupPlacement placement, List<Integer> replicas) {
        return !replicas.isEmpty() && !placement.nodes().equals(replicas);
    }

    private List<Integer> replicas(TopicState topic, int number) {
        return backend.replicas(topic.partition(number)) instanceof Outcome.Done<PartitionReplicas>(var known)
                ? known.replicas()
                : List.of();
    }

    /** Starts or cancels reassignments; answers when they are stored, before any record is copied. */
    public CompletableFuture<Reply> alter(RequestContext context, AlterPartitionReassignmentsRequest request) {
        var alteration =
                new Alteration(ChangeTimeouts.options(false, request.data().timeoutMs()));
        var response = new AlterPartitionReassignmentsResponseData();
        var pending = new ArrayList<CompletableFuture<?>>();
        for (var topic : request.data().topics()) {
            var answers = new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(answers);
            for (var wanted : topic.partitions()) {
                var answer = new ReassignablePartitionResponse().setPartitionIndex(wanted.partitionIndex());
                answers.partitions().add(answer);
                pending.add(alteration
                        .alter(topic.name(), wanted)
                        .thenAccept(error ->
                                answer.setErrorCode(error.error().code()).setErrorMessage(error.message())));
            }
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .thenCompose(_ -> Reply.now(new AlterPartitionReassignmentsResponse(response)));
    }

    /**
     * The reassignment that a request wants for a data group.
     *
     * @param partition the first partition of the group in the request
     * @param nodes its nodes, null to cancel
     */
    private record Target(String partition, @Nullable List<Integer> nodes, CompletableFuture<ApiError> result) {}

    /** The changes of one request. */
    private final class Alteration {
        private final ChangeOptions options;
        private final ClusterView cluster = backend.cluster();
        private final Map<Integer, Target> byGroup = new HashMap<>();

        Alteration(ChangeOptions options) {
            this.options = options;
        }

        CompletableFuture<ApiError> alter(String name, ReassignablePartition wanted) {
            int number = wanted.partitionIndex();
            var topic = backend.metadata().topic(name).filter(known -> TopicIds.has(known, number));
            if (topic.isEmpty()) {
                return answer(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
            }
            var nodes = wanted.replicas();
            var now = replicas(topic.get(), number);
            var placement = placement(topic.get(), number);
            if (placement.isEmpty()) {
                return nodes == null
                        ? answer(Errors.NO_REASSIGNMENT_IN_PROGRESS, EVERYWHERE)
                        : Set.copyOf(nodes).equals(Set.copyOf(now))
                                ? CompletableFuture.completedFuture(ApiError.NONE)
                                : answer(Errors.INVALID_REPLICA_ASSIGNMENT, EVERYWHERE);
            }
            var first = byGroup.computeIfAbsent(
                    placement.get().group(),
                    _ -> new Target(
                            name + "-" + number,
                            nodes,
                            nodes == null ? cancel(placement.get(), now) : start(placement.get(), now, nodes)));
            return Objects.equals(first.nodes, nodes)
                    ? first.result
                    : answer(
                            Errors.INVALID_REPLICA_ASSIGNMENT,
                            "it is in one data group with " + first.partition + ", and they have the same replicas:"
                                    + " see the column GROUP of takhin topic describe -o wide");
        }

        private CompletableFuture<ApiError> start(
                DataGroupPlacement placement, List<Integer> now, List<Integer> nodes) {
            var target = placement.ordered(placement.nodes());
            if (target.equals(nodes)) {
                return CompletableFuture.completedFuture(ApiError.NONE);
            }
            var voters = cluster.nodes().stream()
                    .filter(ClusterView.Node::voter)
                    .map(ClusterView.Node::id)
                    .sorted()
                    .toList();
            if (!voters.containsAll(nodes) || Set.copyOf(nodes).size() < nodes.size()) {
                return answer(Errors.INVALID_REPLICA_ASSIGNMENT, "expected different nodes of " + voters);
            }
            if (placement.reassignment() != null && isMoving(placement, now)) {
                return answer(
                        Errors.REASSIGNMENT_IN_PROGRESS,
                        "its data group is moving to " + target + ": wait for that, or cancel it");
            }
            return reassign(placement, new Reassignment(nodes, target));
        }

        private CompletableFuture<ApiError> cancel(DataGroupPlacement placement, List<Integer> now) {
            var running = placement.reassignment();
            if (!isMoving(placement, now)) {
                return answer(Errors.NO_REASSIGNMENT_IN_PROGRESS, Errors.NO_REASSIGNMENT_IN_PROGRESS.message());
            }
            return running == null || !placement.nodes().containsAll(running.nodes())
                    ? answer(
                            Errors.INVALID_REQUEST, "the cluster moves it by itself: see takhin cluster balance --stop")
                    : reassign(placement, new Reassignment(running.before(), running.before()));
        }

        private CompletableFuture<ApiError> reassign(DataGroupPlacement placement, Reassignment wanted) {
            return backend.reassign(placement.group(), wanted, options).thenApply(KafkaErrors::of);
        }

        private static CompletableFuture<ApiError> answer(Errors error, String message) {
            return CompletableFuture.completedFuture(new ApiError(error, message));
        }
    }
}
