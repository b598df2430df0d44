package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.probe.CoordinatorCheck;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ProbeException;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.junit.jupiter.api.Test;

class FindCoordinatorHandlerTest {

    @Test
    void saysWhyTheTopicOfACoordinatorCannotBeCreated() {
        // Given
        var backend = (Backend) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, _) -> switch (method.getName()) {
                    case "metadata" -> MetadataImage.EMPTY;
                    case "createTopic" ->
                        CompletableFuture.completedFuture(
                                Outcome.reject(Rejection.Reason.STORAGE_FULL, "the disk is full"));
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        var topic = new CoordinatorTopic(backend, new KafkaTopicConfigRules(Map.of()), "state", 2, Map.of());
        var request =
                new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey("readers")).build((short) 3);
        var context = TestContexts.of(request.apiKey(), request.version());

        // When
        var reply = (Reply.Answer) new FindCoordinatorHandler(backend, topic, topic)
                .handle(context, request)
                .join();

        // Then
        var found = ((FindCoordinatorResponse) reply.response()).data();
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE.code(), found.errorCode());
        assertEquals("topic state can't be created: the disk is full", found.errorMessage());
        var probe = new CoordinatorCheck(backend, null, topic, topic, topic);
        assertEquals(
                "topic state can't be created, so the clients of its coordinator wait: the disk is full",
                assertThrows(ProbeException.class, probe::run).getMessage());
    }
}
