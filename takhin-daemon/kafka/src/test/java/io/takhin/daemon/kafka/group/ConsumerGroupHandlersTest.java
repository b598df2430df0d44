package io.takhin.daemon.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ClientPattern;
import io.takhin.daemon.kafka.TestContexts;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.junit.jupiter.api.Test;

class ConsumerGroupHandlersTest {

    private static final RequestContext CONTEXT = TestContexts.of(ApiKeys.JOIN_GROUP, (short) 5);

    private static Errors answered(Errors error) {
        return Errors.forCode(
                ConsumerGroupHandlers.translateError(new SyncGroupResponseData().setErrorCode(error.code()))
                        .errorCode());
    }

    @Test
    void limitsTheSizeOfSubscriptionsByPattern() {
        assertTrue(ClientPattern.isTooLarge("((((a{0,100}){0,100}){0,100}){0,9})b"));
        assertTrue(ClientPattern.isTooLarge("(a{1000}){1000}"));
        assertTrue(ClientPattern.isTooLarge("\\pL".repeat(4000)));
        assertFalse(ClientPattern.isTooLarge("logs-[0-9]{4}-[0-9]{2}-[0-9]{2}-[a-z]{1,8}"));
        assertTrue(ClientPattern.isTooLarge("[\\pL]{1000}"));
        assertTrue(ClientPattern.isTooLarge("((x{1000}[))]){1000}[)]){1000}"));
        assertTrue(ClientPattern.isTooLarge("(\\Q(\\E[[:alpha:])]{1000}){1000}"));
        assertFalse(ClientPattern.isTooLarge("[]a-z]{1,100}\\Q{9999}\\E"));
        assertFalse(ClientPattern.isTooLarge("^[a-z]{2,20}\\.[a-z]{2,20}\\.[a-z]{2,20}\\.events$"));
        assertFalse(ClientPattern.isTooLarge("(orders|payments)\\..*"));
    }

    private static JoinGroupRequest join(int metadataBytes) {
        var protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[metadataBytes]));
        return new JoinGroupRequest.Builder(
                        new JoinGroupRequestData().setGroupId("g").setProtocols(protocols))
                .build();
    }

    @Test
    void limitsTheMetadataOfMembersThatWaitForOthers() {
        // Given a coordinator that answers when the test does
        var waiting = new ArrayDeque<CompletableFuture<AbstractResponse>>();
        var joins = new LimitedJoins(
                (_, _) -> {
                    waiting.add(new CompletableFuture<>());
                    return waiting.getLast();
                },
                300_000);
        IntFunction<Errors> refusal = bytes -> {
            var answer = joins.apply(CONTEXT, join(bytes));
            return answer.isDone()
                    ? answer.join().errorCounts().keySet().iterator().next()
                    : Errors.NONE;
        };

        // When, then
        assertEquals(Errors.INVALID_REQUEST, refusal.apply(LimitedJoins.METADATA_BYTES_MAX + 1));
        assertEquals(Errors.NONE, refusal.apply(200_000));
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, refusal.apply(200_000));
        assertEquals(Errors.NONE, refusal.apply(1000));
        waiting.remove().complete(new JoinGroupResponse(new JoinGroupResponseData(), (short) 5));
        assertEquals(Errors.NONE, refusal.apply(200_000));
    }

    @Test
    void refusesMembersWithManyProtocols() {
        // Given
        var protocols = new JoinGroupRequestProtocolCollection();
        for (int i = 0; i <= LimitedJoins.PROTOCOLS_MAX; i++) {
            protocols.add(new JoinGroupRequestProtocol().setName("p" + i));
        }
        var request = new JoinGroupRequest.Builder(
                        new JoinGroupRequestData().setGroupId("g").setProtocols(protocols))
                .build();
        var joins = new LimitedJoins((_, _) -> new CompletableFuture<>(), 1);

        // When
        var answer = joins.apply(CONTEXT, request).join();

        // Then
        assertEquals(Set.of(Errors.INVALID_REQUEST), answer.errorCounts().keySet());
    }

    @Test
    void makesMembersRejoinIfTheCoordinatorIsLoadingDuringSync() {
        assertEquals(Errors.REBALANCE_IN_PROGRESS, answered(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        assertEquals(Errors.NOT_COORDINATOR, answered(Errors.NOT_COORDINATOR));
        assertEquals(Errors.NONE, answered(Errors.NONE));
    }
}
