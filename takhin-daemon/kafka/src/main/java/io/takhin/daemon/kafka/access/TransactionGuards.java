package io.takhin.daemon.kafka.access;

import static io.takhin.common.security.Acl.Operation.CLUSTER_ACTION;
import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.IDEMPOTENT_WRITE;
import static io.takhin.common.security.Acl.Operation.READ;
import static io.takhin.common.security.Acl.Operation.WRITE;
import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.kafka.api.Reply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/** Permission checks for producer ids and transactions. */
final class TransactionGuards {

    /** From this version on, the request is sent only between brokers. */
    private static final short INTER_BROKER_SINCE_VERSION = 4;

    private TransactionGuards() {}

    static Map<ApiKeys, Guard<?>> all() {
        return Map.of(
                ApiKeys.INIT_PRODUCER_ID,
                (Guard<InitProducerIdRequest>) TransactionGuards::init,
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                (Guard<AddPartitionsToTxnRequest>) TransactionGuards::addPartitions,
                ApiKeys.ADD_OFFSETS_TO_TXN,
                writer((AddOffsetsToTxnRequest request) -> request.data().transactionalId())
                        .and(Guard.whole(
                                GROUP_AUTHORIZATION_FAILED,
                                (permits, request) ->
                                        permits.group(READ, request.data().groupId()))),
                ApiKeys.END_TXN,
                writer((EndTxnRequest request) -> request.data().transactionalId()),
                ApiKeys.TXN_OFFSET_COMMIT,
                commit(),
                ApiKeys.WRITE_TXN_MARKERS,
                Guard.whole(
                        CLUSTER_AUTHORIZATION_FAILED,
                        (Permits permits, WriteTxnMarkersRequest _) -> permits.cluster(CLUSTER_ACTION)),
                ApiKeys.DESCRIBE_TRANSACTIONS,
                describe(),
                ApiKeys.LIST_TRANSACTIONS,
                (Guard<ListTransactionsRequest>) TransactionGuards::list);
    }

    private static <Q extends AbstractRequest> Guard<Q> writer(Function<Q, String> id) {
        return Guard.whole(
                TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                (permits, request) -> permits.transaction(WRITE, id.apply(request)));
    }

    /** The permission to write to any topic includes idempotent writes (KIP-679). */
    private static CompletableFuture<Reply> init(
            Permits permits, InitProducerIdRequest request, Supplier<CompletableFuture<Reply>> handler) {
        var id = request.data().transactionalId();
        if (id != null) {
            return permits.transaction(WRITE, id)
                    ? handler.get()
                    : Guard.refuse(request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
        boolean allowed =
                permits.access().shows(permits.caller(), IDEMPOTENT_WRITE, ResourceType.CLUSTER, Acl.CLUSTER_NAME)
                        || permits.access().allowsAny(permits.caller(), WRITE, ResourceType.TOPIC);
        return allowed ? handler.get() : Guard.refuse(request, CLUSTER_AUTHORIZATION_FAILED);
    }

    /** Authorizes all partitions or none, because the producer needs all partitions of its transaction. */
    private static CompletableFuture<Reply> addPartitions(
            Permits permits, AddPartitionsToTxnRequest request, Supplier<CompletableFuture<Reply>> handler) {
        if (request.version() >= INTER_BROKER_SINCE_VERSION) {
            return permits.cluster(CLUSTER_ACTION)
                    ? handler.get()
                    : Guard.refuse(request, CLUSTER_AUTHORIZATION_FAILED);
        }
        if (!permits.transaction(WRITE, request.data().v3AndBelowTransactionalId())) {
            return Guard.refuse(request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
        boolean topics =
                request.data().v3AndBelowTopics().stream().allMatch(topic -> permits.topic(WRITE, topic.name()));
        return topics ? handler.get() : Guard.refuse(request, TOPIC_AUTHORIZATION_FAILED);
    }

    private static Guard<TxnOffsetCommitRequest> commit() {
        return writer((TxnOffsetCommitRequest request) -> request.data().transactionalId())
                .and(Guard.whole(
                        GROUP_AUTHORIZATION_FAILED,
                        (permits, request) -> permits.group(READ, request.data().groupId())))
                .and(new PerItemGuard<>(
                        request -> request.data().topics(),
                        (permits, topic) -> permits.topic(READ, topic.topicId(), topic.name()),
                        TOPIC_AUTHORIZATION_FAILED,
                        TxnOffsetCommitResponse.class,
                        response -> response.data().topics()));
    }

    /** Omits topics that the client may not describe. */
    private static Guard<DescribeTransactionsRequest> describe() {
        var each = new PerItemGuard<>(
                (DescribeTransactionsRequest request) -> request.data().transactionalIds(),
                (permits, id) -> permits.transaction(DESCRIBE, id),
                TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                DescribeTransactionsResponse.class,
                response -> response.data().transactionStates());
        return each.and((permits, _, handler) -> Guard.edit(
                handler.get(),
                DescribeTransactionsResponse.class,
                response -> response.data()
                        .transactionStates()
                        .forEach(state ->
                                state.topics().removeIf(topic -> !permits.shows(ResourceType.TOPIC, topic.topic())))));
    }

    private static CompletableFuture<Reply> list(
            Permits permits, ListTransactionsRequest request, Supplier<CompletableFuture<Reply>> handler) {
        return Guard.edit(handler.get(), ListTransactionsResponse.class, response -> {
            var data = response.data();
            data.setTransactionStates(data.transactionStates().stream()
                    .filter(state -> permits.shows(ResourceType.TRANSACTIONAL_ID, state.transactionalId()))
                    .toList());
        });
    }
}
