package io.takhin.daemon.kafka.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Backend;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InitProducerIdHandlerTest {

    @ParameterizedTest
    @EnumSource(names = {"OVERLOADED", "NOT_READY", "NOT_LEADER"})
    void returnsAnErrorThatAllClientsRetry(Reason reason) throws Exception {
        // Given
        var backend = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, _, _) -> CompletableFuture.completedFuture(Outcome.reject(reason, "try again")));
        var handler = new InitProducerIdHandler(new ProducerIds(backend), (_, _) -> {
            throw new UnsupportedOperationException();
        });
        var request = new InitProducerIdRequest.Builder(
                        new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1000))
                .build((short) 4);

        // When
        var reply = (Reply.Answer) handler.handle(TestContexts.of(ApiKeys.INIT_PRODUCER_ID, (short) 4), request)
                .get(10, TimeUnit.SECONDS);

        // Then
        assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, ((InitProducerIdResponse) reply.response()).error());
    }
}
