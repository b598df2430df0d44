package io.takhin.daemon.kafka.produce;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.ActiveProducer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * DescribeProducers: lists the idempotent producers of a partition and their open transactions (KIP-664). Each replica
 * reports its own state, so that a hanging transaction can be found on any node.
 */
public record DescribeProducersHandler(Partitions backend) {

    public CompletableFuture<Reply> handle(RequestContext context, DescribeProducersRequest request) {
        return Futures.each(request.data().topics(), this::topic)
                .thenApply(all ->
                        Reply.of(new DescribeProducersResponse(new DescribeProducersResponseData().setTopics(all))));
    }

    private CompletableFuture<TopicResponse> topic(TopicRequest topic) {
        var partitions = topic.partitionIndexes().stream()
                .distinct()
                .map(number -> partition(topic.name(), number))
                .toList();
        return Futures.all(partitions)
                .thenApply(all -> new TopicResponse().setName(topic.name()).setPartitions(all));
    }

    private CompletableFuture<PartitionResponse> partition(String name, int number) {
        var partition = TopicIds.partition(backend.metadata(), name, number);
        if (partition.isEmpty()) {
            return CompletableFuture.completedFuture(refused(number, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
        }
        return backend.producers(partition.get()).thenApply(outcome -> switch (outcome) {
            case Outcome.Done<List<ActiveProducer>>(var producers) ->
                new PartitionResponse()
                        .setPartitionIndex(number)
                        .setActiveProducers(producers.stream()
                                .map(DescribeProducersHandler::view)
                                .toList());
            case Outcome.Rejected<List<ActiveProducer>> _, Outcome.Unknown<List<ActiveProducer>> _ ->
                refused(number, KafkaErrors.of(outcome));
        });
    }

    private static PartitionResponse refused(int number, ApiError error) {
        return new PartitionResponse()
                .setPartitionIndex(number)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static ProducerState view(ActiveProducer state) {
        return new ProducerState()
                .setProducerId(state.producerId())
                .setProducerEpoch(state.epoch())
                .setLastSequence(state.lastSequence())
                .setLastTimestamp(state.lastTimestampMs())
                .setCoordinatorEpoch(state.coordinatorEpoch())
                .setCurrentTxnStartOffset(state.txnStartOffset().orElse(-1));
    }
}
