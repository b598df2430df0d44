package io.takhin.daemon.kafka.produce;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.Callers;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.TransactionalAppends.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Produce: appends records to partitions, each with its own result. Checks only the headers of the batches; records are
 * validated when they are appended.
 *
 * @param appends checks and appends the records
 * @param overtaking gives a retriable error to batches that are out of order only because an earlier batch was refused
 */
public record ProduceHandler(Partitions backend, ClientAppends appends, OvertakingBatches overtaking)
        implements ApiHandler<ProduceRequest> {

    private static final int QUICK_BYTES = 64 << 10;

    private static final int QUICK_RECORDS = 20_000;

    /** From this version on, Produce adds its partitions to the transaction (KIP-890). */
    private static final int ADDS_FROM = 12;

    /** From this version on, clients know TRANSACTION_ABORTABLE. */
    private static final int ABORTABLE_FROM = 11;

    @Override
    public ApiKeys key() {
        return ApiKeys.PRODUCE;
    }

    @Override
    public boolean pipelined() {
        return true;
    }

    /** Compressed batches are decompressed to validate them: 3 MB may become gigabytes, and 3 KB 300,000 records. */
    @Override
    public boolean takesLong(ProduceRequest request) {
        long bytes = 0;
        long records = 0;
        for (var topic : request.data().topicData()) {
            for (var partition : topic.partitionData()) {
                if (partition.records() instanceof MemoryRecords batches && isCompressed(batches.buffer())) {
                    bytes += batches.sizeInBytes();
                    records += batches.buffer().getInt(batches.buffer().position() + BatchFormat.COUNT);
                }
            }
        }
        return bytes > QUICK_BYTES || records > QUICK_RECORDS;
    }

    private static boolean isCompressed(ByteBuffer batch) {
        return batch.remaining() > BatchFormat.RECORDS
                && (batch.getShort(batch.position() + BatchFormat.ATTRIBUTES) & BatchFormat.COMPRESSION_MASK) != 0;
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, ProduceRequest request) {
        short acks = request.acks();
        if (acks < -1 || acks > 1) {
            return Reply.now(request.getErrorResponse(Errors.INVALID_REQUIRED_ACKS.exception()));
        }
        var id = request.transactionalId();
        var transaction = id == null || id.isEmpty() ? null : new Transaction(id, request.version() >= ADDS_FROM);
        var results = new ArrayList<CompletableFuture<PartitionResult>>();
        int left = request.data().topicData().stream()
                .mapToInt(topic -> topic.partitionData().size())
                .sum();
        for (var topicData : request.data().topicData()) {
            var topic = topic(context, topicData);
            for (var partitionData : topicData.partitionData()) {
                results.add(append(request, topicData, topic, partitionData, --left > 0, transaction));
            }
        }
        var answer = new ProduceResponseBuilder(backend, context.listenerName);
        return Futures.all(results)
                .thenApply(all -> acks == 0 ? withoutResponse(all) : Reply.of(answer.of(request, all)));
    }

    private Outcome<ClientAppends.ToTopic> topic(RequestContext context, TopicProduceData requested) {
        var topic = TopicIds.find(backend.metadata(), requested.topicId(), requested.name());
        if (topic.isEmpty() && !requested.topicId().equals(Uuid.ZERO_UUID)) {
            return Outcome.reject(Rejection.Reason.UNKNOWN_TOPIC, "no topic has this id");
        }
        return appends.to(Callers.of(context), topic.map(TopicState::name).orElse(requested.name()), topic);
    }

    private CompletableFuture<PartitionResult> append(
            ProduceRequest request,
            TopicProduceData requested,
            Outcome<ClientAppends.ToTopic> topic,
            PartitionProduceData data,
            boolean more,
            @Nullable Transaction transaction) {
        if (!(topic instanceof Outcome.Done<ClientAppends.ToTopic>(var open))) {
            var error = KafkaErrors.of(topic);
            return refused(
                    requested,
                    data,
                    error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION)
                            ? new ApiError(TopicIds.unknown(requested.topicId()))
                            : error);
        }
        var invalid = invalid(request, data);
        if (invalid.isPresent()) {
            return refused(requested, data, invalid.get());
        }
        if (data.index() < 0) {
            return refused(requested, data, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        var batches = ((MemoryRecords) data.records()).buffer();
        return open.append(data.index(), batches.duplicate(), request.acks() == -1, true, more, transaction)
                .thenApply(outcome ->
                        overtaking.reported(open.partition(data.index()), batches, outcome, System.nanoTime()))
                .handle((outcome, failure) -> failure == null
                        ? PartitionResult.of(requested, data.index(), open.partition(data.index()), outcome)
                        : PartitionResult.refused(requested, data.index(), failed(failure, request.version())));
    }

    private static CompletableFuture<PartitionResult> refused(
            TopicProduceData requested, PartitionProduceData data, ApiError error) {
        return CompletableFuture.completedFuture(PartitionResult.refused(requested, data.index(), error));
    }

    /** Converts an error of the transaction coordinator. Any other exception is an internal error. */
    private static ApiError failed(Throwable failure, short version) {
        var cause = Errors.maybeUnwrapException(failure);
        if (!(cause instanceof ApiException)) {
            throw new CompletionException(cause);
        }
        var error = Errors.forException(cause);
        return switch (error) {
            case CONCURRENT_TRANSACTIONS -> version >= ADDS_FROM ? ApiError.fromThrowable(cause) : retriable(error);
            case COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, NETWORK_EXCEPTION ->
                retriable(error);
            case TRANSACTION_ABORTABLE ->
                version >= ABORTABLE_FROM ? ApiError.fromThrowable(cause) : new ApiError(Errors.INVALID_TXN_STATE);
            default -> ApiError.fromThrowable(cause);
        };
    }

    /** Producers don't expect coordinator errors in a Produce response, but they retry after this one. */
    private static ApiError retriable(Errors error) {
        return new ApiError(Errors.NOT_ENOUGH_REPLICAS, "the transaction coordinator is not available: " + error);
    }

    private static Optional<ApiError> invalid(ProduceRequest request, PartitionProduceData data) {
        try {
            ProduceRequest.validateRecords(request.version(), data.records());
            return Optional.empty();
        } catch (ApiException e) {
            return Optional.of(ApiError.fromThrowable(e));
        } catch (RuntimeException e) {
            // Thrown by the iterator if the first batch header is invalid.
            return Optional.of(new ApiError(Errors.CORRUPT_MESSAGE, e.getMessage()));
        }
    }

    /**
     * The client expects no response. After a failure the connection is closed, so that the client refreshes its
     * metadata.
     */
    private static Reply withoutResponse(List<PartitionResult> results) {
        return results.stream()
                .filter(result -> result.error().isFailure())
                .findFirst()
                .<Reply>map(result -> new Reply.Close("produce with acks=0 to " + result.name() + "-" + result.index()
                        + " failed: " + result.error().messageWithFallback()))
                .orElseGet(Reply.None::new);
    }
}
