package io.takhin.daemon.kafka.produce;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.Reply;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * InitProducerId: allocates an id for an idempotent producer. Requests with a transactional id go to the transaction
 * coordinator.
 *
 * @param ids allocates producer ids
 * @param transactional handles requests with a transactional id
 */
public record InitProducerIdHandler(ProducerIds ids, TransactionalProducers transactional) {

    public CompletableFuture<Reply> handle(RequestContext context, InitProducerIdRequest request) {
        var transactionalId = request.data().transactionalId();
        if (transactionalId == null) {
            return ids.next().thenApply(InitProducerIdHandler::reply);
        }
        if (transactionalId.isEmpty()) {
            return Reply.now(new InitProducerIdResponse(refusal(Errors.INVALID_REQUEST)));
        }
        return transactional
                .init(context, request.data())
                .thenApply(data -> Reply.of(new InitProducerIdResponse(data)));
    }

    private static Reply reply(Outcome<Long> outcome) {
        return Reply.of(new InitProducerIdResponse(
                outcome instanceof Outcome.Done<Long>(var id)
                        ? new InitProducerIdResponseData().setProducerId(id).setProducerEpoch((short) 0)
                        // The only error that all clients retry here (KAFKA-14417).
                        : refusal(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    }

    private static InitProducerIdResponseData refusal(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(RecordBatch.NO_PRODUCER_ID)
                .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }
}
