package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * The APIs that change transactions.
 *
 * @param groups the topic of the consumer groups whose offsets can be part of transactions
 * @param markers writes markers on this node for coordinators on other nodes
 */
record TxnChangeHandlers(
        ClusterState backend, TxnCoordinator coordinator, CoordinatorTopic groups, TxnMarkers markers) {

    private static final int INTER_BROKER_SINCE_VERSION = 4;

    /**
     * AddPartitionsToTxn: adds partitions to a transaction. Clients use it up to version 3, for one transaction. From
     * version 4 on, other nodes use it to add or verify partitions of several transactions (KIP-890).
     */
    public CompletableFuture<Reply> addPartitions(RequestContext context, AddPartitionsToTxnRequest request) {
        var transactions = request.version() < INTER_BROKER_SINCE_VERSION
                ? request.normalizeRequest().data().transactions()
                : request.data().transactions();
        return Futures.each(transactions, txn -> answer(request, txn))
                .thenApply(results -> Reply.of(response(request, results)));
    }

    private CompletableFuture<AddPartitionsToTxnResult> answer(
            AddPartitionsToTxnRequest request, AddPartitionsToTxnTransaction requested) {
        var partitions = AddPartitionsToTxnRequest.getPartitions(requested.topics());
        var id = requested.transactionalId();
        var missing =
                partitions.stream().filter(partition -> !exists(partition)).collect(Collectors.toSet());
        CompletableFuture<Map<TopicPartition, Errors>> errors;
        if (id == null || id.isEmpty()) {
            errors = CompletableFuture.completedFuture(each(partitions, Errors.INVALID_REQUEST));
        } else if (!missing.isEmpty()) {
            var refused = new HashMap<>(each(partitions, Errors.OPERATION_NOT_ATTEMPTED));
            refused.putAll(each(missing, Errors.UNKNOWN_TOPIC_OR_PARTITION));
            errors = CompletableFuture.completedFuture(refused);
        } else {
            errors = addOrVerify(request, requested, partitions);
        }
        return errors.thenApply(byPartition -> AddPartitionsToTxnResponse.resultForTransaction(id, byPartition));
    }

    private CompletableFuture<Map<TopicPartition, Errors>> addOrVerify(
            AddPartitionsToTxnRequest request,
            AddPartitionsToTxnTransaction requested,
            List<TopicPartition> partitions) {
        var id = requested.transactionalId();
        var caller = new Caller(requested.producerId(), requested.producerEpoch());
        var version = TransactionVersion.transactionVersionForAddPartitionsToTxn(request);
        var answered = requested.verifyOnly()
                ? coordinator.verify(id, caller, partitions)
                : coordinator
                        .add(id, caller, Set.copyOf(partitions), version)
                        .thenApply(
                                answer -> each(partitions, TxnHandlers.forVersion(answer.error(), request.version())));
        return answered.exceptionally(failure -> each(partitions, TxnErrors.of(failure)));
    }

    private boolean exists(TopicPartition partition) {
        return TopicIds.partition(backend.metadata(), partition.topic(), partition.partition())
                .isPresent();
    }

    private static Map<TopicPartition, Errors> each(Collection<TopicPartition> partitions, Errors error) {
        return partitions.stream().collect(Collectors.toMap(Function.identity(), _ -> error, (a, _) -> a));
    }

    private static AddPartitionsToTxnResponse response(
            AddPartitionsToTxnRequest request, List<AddPartitionsToTxnResult> results) {
        var data = new AddPartitionsToTxnResponseData();
        if (request.version() < INTER_BROKER_SINCE_VERSION) {
            data.setResultsByTopicV3AndBelow(results.getFirst().topicResults());
        } else {
            data.setResultsByTransaction(new AddPartitionsToTxnResultCollection(results.iterator()));
        }
        return new AddPartitionsToTxnResponse(data);
    }

    /** AddOffsetsToTxn: adds a consumer group's offsets to a transaction. Used only by clients from before KIP-890. */
    public CompletableFuture<Reply> addOffsets(RequestContext context, AddOffsetsToTxnRequest request) {
        var data = request.data();
        if (data.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(reply(request, Errors.INVALID_REQUEST));
        }
        var caller = new Caller(data.producerId(), data.producerEpoch());
        return groups.ensure()
                .thenCompose(_ -> {
                    var partition = groups.partitionFor(data.groupId());
                    if (partition.isEmpty()) {
                        return CompletableFuture.completedFuture(Errors.COORDINATOR_NOT_AVAILABLE);
                    }
                    var offsets = Set.of(new TopicPartition(groups.name(), partition.getAsInt()));
                    return coordinator
                            .add(data.transactionalId(), caller, offsets, TransactionVersion.TV_0)
                            .thenApply(TxnShard.Answer::error);
                })
                .exceptionally(TxnErrors::of)
                .thenApply(error -> reply(request, error));
    }

    private static Reply reply(AddOffsetsToTxnRequest request, Errors error) {
        return Reply.of(new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData()
                .setErrorCode(TxnHandlers.forVersion(error, request.version()).code())));
    }

    /**
     * EndTxn: commits or aborts a transaction. Answered once the decision is durable. From version 5 on, the response
     * contains the producer id and epoch for the next transaction (KIP-890).
     */
    public CompletableFuture<Reply> end(RequestContext context, EndTxnRequest request) {
        var data = request.data();
        if (data.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(refusal(request, Errors.INVALID_REQUEST));
        }
        return coordinator
                .end(
                        data.transactionalId(),
                        new Caller(data.producerId(), data.producerEpoch()),
                        request.result(),
                        TransactionVersion.transactionVersionForEndTxn(request))
                .thenApply(
                        answer -> answer.error() == Errors.NONE && answer.txn().isPresent()
                                ? done(request, answer.txn().get())
                                : refusal(request, answer.error()))
                .exceptionally(failure -> refusal(request, TxnErrors.of(failure)));
    }

    private static Reply done(EndTxnRequest request, Txn txn) {
        var data = new EndTxnResponseData();
        if (TransactionVersion.transactionVersionForEndTxn(request).supportsEpochBump()) {
            // Answer with the producer id and epoch that apply after the markers are written. They differ from the
            // current values if the epochs of the producer id are exhausted.
            var next =
                    txn.preparing() ? TxnMachine.completed(txn, txn.updatedMs()).producer() : txn.producer();
            data.setProducerId(next.id()).setProducerEpoch(next.epoch());
        }
        return Reply.of(new EndTxnResponse(data));
    }

    private static Reply refusal(EndTxnRequest request, Errors error) {
        return Reply.of(new EndTxnResponse(new EndTxnResponseData()
                .setErrorCode(TxnHandlers.forVersion(error, request.version()).code())));
    }

    /**
     * WriteTxnMarkers: writes markers on behalf of a coordinator on another node, or of an operator who ends a hanging
     * transaction (KIP-664).
     */
    public CompletableFuture<Reply> writeMarkers(RequestContext context, WriteTxnMarkersRequest request) {
        var errors = new ConcurrentHashMap<Long, Map<TopicPartition, Errors>>();
        var written = new ArrayList<CompletableFuture<Errors>>();
        for (var entry : request.markers()) {
            var marker = new TxnMarker(
                    new Writer(entry.producerId(), entry.producerEpoch()),
                    entry.transactionResult(),
                    entry.coordinatorEpoch(),
                    entry.transactionVersion());
            var ofProducer = errors.computeIfAbsent(entry.producerId(), _ -> new ConcurrentHashMap<>());
            for (var partition : entry.partitions()) {
                written.add(markers.write(partition, marker)
                        .exceptionally(TxnErrors::of)
                        .thenApply(error -> {
                            ofProducer.put(partition, error);
                            return error;
                        }));
            }
        }
        return Futures.all(written).thenApply(_ -> Reply.of(new WriteTxnMarkersResponse(new TreeMap<>(errors))));
    }
}
