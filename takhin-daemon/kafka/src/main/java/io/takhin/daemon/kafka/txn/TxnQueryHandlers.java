package io.takhin.daemon.kafka.txn;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.takhin.common.config.ClientPattern;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.transaction.TransactionState;

/** The APIs that describe transactions. */
record TxnQueryHandlers(TxnCoordinator coordinator) {

    /** DescribeTransactions: returns the state of transactional ids (KIP-664). */
    public CompletableFuture<Reply> describe(RequestContext context, DescribeTransactionsRequest request) {
        return Futures.each(request.data().transactionalIds(), this::describeOne)
                .thenApply(all -> Reply.of(new DescribeTransactionsResponse(
                        new DescribeTransactionsResponseData().setTransactionStates(all))));
    }

    private CompletableFuture<DescribeTransactionsResponseData.TransactionState> describeOne(String id) {
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(refused(id, Errors.INVALID_REQUEST));
        }
        return coordinator
                .describe(id)
                .thenApply(found -> found.map(TxnQueryHandlers::described)
                        .orElseGet(() -> refused(id, Errors.TRANSACTIONAL_ID_NOT_FOUND)))
                .exceptionally(failure -> refused(id, TxnErrors.of(failure)));
    }

    private static DescribeTransactionsResponseData.TransactionState refused(String id, Errors error) {
        return new DescribeTransactionsResponseData.TransactionState()
                .setTransactionalId(id)
                .setErrorCode(error.code());
    }

    private static DescribeTransactionsResponseData.TransactionState described(Txn txn) {
        var state = new DescribeTransactionsResponseData.TransactionState()
                .setTransactionalId(txn.id())
                .setProducerId(txn.producer().id())
                .setProducerEpoch(txn.producer().epoch())
                .setTransactionState(txn.state().stateName())
                .setTransactionTimeoutMs(txn.timeoutMs())
                .setTransactionStartTimeMs(txn.startMs());
        for (var partition : txn.partitions()) {
            var topic = state.topics().find(partition.topic());
            if (topic == null) {
                topic = new TopicData().setTopic(partition.topic()).setPartitions(new ArrayList<>());
                state.topics().add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return state;
    }

    /** ListTransactions: lists the transactional ids that this node coordinates (KIP-664, KIP-994, KIP-1152). */
    public CompletableFuture<Reply> list(RequestContext context, ListTransactionsRequest request) {
        var requested = request.data();
        Predicate<String> named;
        try {
            named = pattern(requested);
        } catch (PatternSyntaxException e) {
            return Reply.now(request.getErrorResponse(0, Errors.INVALID_REGULAR_EXPRESSION.exception(e.getMessage())));
        }
        long nowMs = System.currentTimeMillis();
        return coordinator
                .list()
                .thenApply(all -> new ListTransactionsResponseData()
                        .setUnknownStateFilters(requested.stateFilters().stream()
                                .filter(state ->
                                        TransactionState.fromName(state).isEmpty())
                                .toList())
                        .setTransactionStates(all.stream()
                                .filter(txn -> matches(txn, requested, nowMs) && named.test(txn.id()))
                                .map(TxnQueryHandlers::listed)
                                .toList()))
                .exceptionally(failure -> new ListTransactionsResponseData()
                        .setErrorCode(TxnErrors.of(failure).code())
                        .setTransactionStates(List.of()))
                .thenApply(data -> Reply.of(new ListTransactionsResponse(data)));
    }

    private static Predicate<String> pattern(ListTransactionsRequestData requested) {
        var text = requested.transactionalIdPattern();
        if (text == null || text.isEmpty()) {
            return _ -> true;
        }
        var refusal = ClientPattern.refusal(text);
        if (refusal.isPresent()) {
            throw new PatternSyntaxException(refusal.get());
        }
        // The client supplies the pattern. This library matches in linear time for every pattern.
        var pattern = Pattern.compile(text);
        return pattern::matches;
    }

    private static boolean matches(Txn txn, ListTransactionsRequestData requested, long nowMs) {
        var producers = Set.copyOf(requested.producerIdFilters());
        var states = Set.copyOf(requested.stateFilters());
        boolean longEnough = requested.durationFilter() < 0
                || (txn.startMs() >= 0 && nowMs - txn.startMs() > requested.durationFilter());
        return longEnough
                && (producers.isEmpty() || producers.contains(txn.producer().id()))
                && (states.isEmpty() || states.contains(txn.state().stateName()));
    }

    private static ListTransactionsResponseData.TransactionState listed(Txn txn) {
        return new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(txn.id())
                .setProducerId(txn.producer().id())
                .setTransactionState(txn.state().stateName());
    }
}
