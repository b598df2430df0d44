package io.takhin.daemon.kafka.probe;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.server.share.SharePartitionKey;

/**
 * Sends a request to each shard of the three coordinators whose partition this node leads. It describes a consumer
 * group, transactional id or share partition that does not exist, which only a loaded and running shard can answer. It
 * also fails if the writes of a shard's clients keep failing.
 */
public record CoordinatorCheck(
        Partitions backend,
        NodeRequests nodes,
        CoordinatorTopic groups,
        CoordinatorTopic transactions,
        CoordinatorTopic shareState)
        implements ProbeCheck.Action {

    private static final Set<Errors> ANSWERS =
            Set.of(Errors.NONE, Errors.GROUP_ID_NOT_FOUND, Errors.TRANSACTIONAL_ID_NOT_FOUND);

    @Override
    public void run() throws ProbeException, InterruptedException {
        checkWrites(groups);
        checkWrites(transactions);
        checkWrites(shareState);
        var groupIds = keys(groups, UnaryOperator.identity());
        if (!groupIds.isEmpty()) {
            var request = new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(groupIds));
            for (var group : ((DescribeGroupsResponse) send(groups, request.build()))
                    .data()
                    .groups()) {
                check(groups, group.groupId(), group.errorCode());
            }
        }
        var ids = keys(transactions, UnaryOperator.identity());
        if (!ids.isEmpty()) {
            var request = new DescribeTransactionsRequest.Builder(
                    new DescribeTransactionsRequestData().setTransactionalIds(ids));
            for (var state : ((DescribeTransactionsResponse) send(transactions, request.build()))
                    .data()
                    .transactionStates()) {
                check(transactions, state.transactionalId(), state.errorCode());
            }
        }
        var stateTopic = shareState.state();
        if (stateTopic.isPresent()) {
            checkShareState(TopicIds.uuid(stateTopic.get().id()));
        }
    }

    /** Asks for a partition of the coordinator's own topic, because Kafka logs an error for a missing topic. */
    private void checkShareState(Uuid topicId) throws ProbeException, InterruptedException {
        UnaryOperator<String> key =
                group -> SharePartitionKey.getInstance(group, topicId, 0).asCoordinatorKey();
        for (var group : keys(shareState, key)) {
            var topic = new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                    .setTopicId(topicId)
                    .setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData()));
            var request = new ReadShareGroupStateSummaryRequest.Builder(new ReadShareGroupStateSummaryRequestData()
                    .setGroupId(group)
                    .setTopics(List.of(topic)));
            var response = (ReadShareGroupStateSummaryResponse) send(shareState, request.build());
            check(
                    shareState,
                    key.apply(group),
                    response.data().results().getFirst().partitions().getFirst().errorCode());
        }
    }

    private void checkWrites(CoordinatorTopic topic) throws ProbeException {
        var missing = topic.creationFailure();
        if (missing.isPresent()) {
            throw ProbeException.suspected("topic " + topic.name()
                    + " can't be created, so the clients of its coordinator wait: " + missing.get());
        }
        for (int partition : led(topic)) {
            var failure = topic.writeFailures().persistent(partition);
            if (failure.isPresent()) {
                throw ProbeException.suspected("the coordinator of " + topic.name() + "-" + partition
                        + " can't store its state: " + failure.get());
            }
        }
    }

    /** The partitions of the topic that this node leads. */
    private Set<Integer> led(CoordinatorTopic topic) {
        return topic.state().stream()
                .flatMap(TopicState::partitions)
                .filter(id -> Leadership.check(backend, id, -1) == Errors.NONE)
                .map(PartitionId::partition)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private AbstractResponse send(CoordinatorTopic topic, AbstractRequest request)
            throws ProbeException, InterruptedException {
        return ProbeCheck.await(
                "a request to the coordinator of " + topic.name(), nodes.call(backend.nodeId(), request));
    }

    private static void check(CoordinatorTopic topic, String key, short errorCode) throws ProbeException {
        var error = Errors.forCode(errorCode);
        if (!ANSWERS.contains(error)) {
            throw ProbeException.suspected("the coordinator of " + topic.name() + "-"
                    + topic.partitionFor(key).orElse(-1) + " returns " + error + "; see the node's log");
        }
    }

    private List<String> keys(CoordinatorTopic topic, UnaryOperator<String> keyOf) {
        return topic.probeNames(led(topic), keyOf);
    }
}
