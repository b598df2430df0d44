package io.takhin.daemon.kafka.fetch;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.RequestContext;

/** The APIs that find offsets. */
public record OffsetHandlers(Partitions backend) {

    /** Earlier versions of the response have no field for the leader epoch. */
    private static final short EPOCH_SINCE_VERSION = 4;

    /**
     * ListOffsets: finds the first or last offset, or the offset for a timestamp. Offsets in tiered storage don't
     * exist.
     */
    public CompletableFuture<Reply> list(RequestContext context, ListOffsetsRequest request) {
        return Futures.each(request.topics(), topic -> topic(request, topic))
                .thenApply(all -> Reply.of(new ListOffsetsResponse(new ListOffsetsResponseData().setTopics(all))));
    }

    private CompletableFuture<ListOffsetsTopicResponse> topic(ListOffsetsRequest request, ListOffsetsTopic topic) {
        return Futures.each(topic.partitions(), partition -> partition(request, topic.name(), partition))
                .thenApply(all ->
                        new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(all));
    }

    private CompletableFuture<ListOffsetsPartitionResponse> partition(
            ListOffsetsRequest request, String name, ListOffsetsPartition requested) {
        int number = requested.partitionIndex();
        if (request.duplicatePartitions().contains(new TopicPartition(name, number))) {
            return answer(number, Errors.INVALID_REQUEST);
        }
        var partition = TopicIds.partition(backend.metadata(), name, number);
        if (partition.isEmpty()) {
            return answer(number, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        var problem = Leadership.check(backend, partition.get(), requested.currentLeaderEpoch());
        if (problem != Errors.NONE) {
            return answer(number, problem);
        }
        return query(requested.timestamp(), request.data().isolationLevel())
                .map(query -> backend.offsetAt(partition.get(), query)
                        .thenApply(outcome -> response(number, outcome))
                        .thenApply(response ->
                                response.setLeaderEpoch(epoch(request, partition.get(), requested, response))))
                .orElseGet(() -> answer(number, Errors.NONE));
    }

    /**
     * The leader epoch of the record at the offset. The latest offset has no record yet, so it gets the current
     * leader's epoch.
     */
    private int epoch(
            ListOffsetsRequest request,
            PartitionId partition,
            ListOffsetsPartition requested,
            ListOffsetsPartitionResponse response) {
        if (request.version() < EPOCH_SINCE_VERSION) {
            return ListOffsetsResponse.UNKNOWN_EPOCH;
        }
        return requested.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP
                        && response.errorCode() == Errors.NONE.code()
                ? Leadership.epoch(backend, partition)
                : response.leaderEpoch();
    }

    /** The query for a timestamp; empty for special values that refer to tiered storage. */
    private static Optional<OffsetQuery> query(long timestamp, byte isolationLevel) {
        var isolation = isolationLevel == 1 ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP
                || timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return Optional.of(new OffsetQuery.Earliest());
        }
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return Optional.of(new OffsetQuery.Latest(isolation));
        }
        if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return Optional.of(new OffsetQuery.MaxTimestamp(isolation));
        }
        return timestamp < 0 ? Optional.empty() : Optional.of(new OffsetQuery.AtTime(timestamp, isolation));
    }

    private static CompletableFuture<ListOffsetsPartitionResponse> answer(int number, Errors error) {
        return CompletableFuture.completedFuture(response(number, OffsetAt.NONE).setErrorCode(error.code()));
    }

    private static ListOffsetsPartitionResponse response(int number, Outcome<OffsetAt> outcome) {
        return switch (outcome) {
            case Outcome.Done<OffsetAt>(var found) -> response(number, found);
            case Outcome.Rejected<OffsetAt> _, Outcome.Unknown<OffsetAt> _ ->
                response(number, OffsetAt.NONE)
                        .setErrorCode(KafkaErrors.of(outcome).error().code());
        };
    }

    private static ListOffsetsPartitionResponse response(int number, OffsetAt found) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(number)
                .setOffset(found.offset())
                .setTimestamp(found.timestampMs())
                .setLeaderEpoch(found.leaderEpoch());
    }

    /**
     * OffsetForLeaderEpoch: returns the end offset of a leader epoch, with which a consumer detects truncated records
     * (KIP-320).
     */
    public CompletableFuture<Reply> endOfEpoch(RequestContext context, OffsetsForLeaderEpochRequest request) {
        return Futures.each(request.data().topics(), this::topic).thenApply(all -> {
            // Sized for one more element, because Kafka's collection would otherwise grow when the last element is
            // added.
            var results = new OffsetForLeaderTopicResultCollection(all.size() + 1);
            results.addAll(all);
            return Reply.of(
                    new OffsetsForLeaderEpochResponse(new OffsetForLeaderEpochResponseData().setTopics(results)));
        });
    }

    private CompletableFuture<OffsetForLeaderTopicResult> topic(OffsetForLeaderTopic topic) {
        return Futures.each(topic.partitions(), partition -> partition(topic.topic(), partition))
                .thenApply(all ->
                        new OffsetForLeaderTopicResult().setTopic(topic.topic()).setPartitions(all));
    }

    private CompletableFuture<EpochEndOffset> partition(String name, OffsetForLeaderPartition requested) {
        var partition = TopicIds.partition(backend.metadata(), name, requested.partition());
        if (partition.isEmpty()) {
            return CompletableFuture.completedFuture(answer(requested, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        var problem = Leadership.check(backend, partition.get(), requested.currentLeaderEpoch());
        if (problem != Errors.NONE) {
            return CompletableFuture.completedFuture(answer(requested, problem));
        }
        int epoch = requested.leaderEpoch();
        return (epoch >= 0 && epoch <= Leadership.epoch(backend, partition.get())
                        ? backend.endOfEpoch(partition.get(), epoch)
                        : backend.offsetAt(partition.get(), new OffsetQuery.EndOfEpoch(epoch)))
                .thenApply(outcome -> answer(requested, outcome));
    }

    private static EpochEndOffset answer(OffsetForLeaderPartition requested, Outcome<OffsetAt> outcome) {
        return switch (outcome) {
            case Outcome.Done<OffsetAt>(var end) ->
                answer(requested, Errors.NONE).setEndOffset(end.offset()).setLeaderEpoch(end.leaderEpoch());
            case Outcome.Rejected<OffsetAt> _, Outcome.Unknown<OffsetAt> _ ->
                answer(requested, KafkaErrors.of(outcome).error());
        };
    }

    private static EpochEndOffset answer(OffsetForLeaderPartition requested, Errors error) {
        return new EpochEndOffset()
                .setErrorCode(error.code())
                .setPartition(requested.partition())
                .setEndOffset(OffsetsForLeaderEpochResponse.UNDEFINED_EPOCH_OFFSET)
                .setLeaderEpoch(OffsetsForLeaderEpochResponse.UNDEFINED_EPOCH);
    }
}
