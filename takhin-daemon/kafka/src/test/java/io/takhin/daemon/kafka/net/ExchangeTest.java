package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.BytePool;
import io.takhin.daemon.kafka.TestContexts;
import io.takhin.daemon.kafka.api.Reply;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExchangeTest {

    private static final int MEMORY_BYTES = 1 << 20;

    private final RequestMemory memory = new RequestMemory(MEMORY_BYTES, new BytePool("large", 1 << 20));

    private Exchange exchange(boolean holdsFrame) throws Exception {
        var slot = new ConnectionLimits(2, 2, 2, memory)
                .acquire(InetAddress.getLoopbackAddress(), () -> {})
                .orElseThrow();
        var share = memory.share(slot.shared());
        assertTrue(share.tryAdd(1000));
        var parsed = new ParsedRequest(
                TestContexts.of(ApiKeys.LIST_GROUPS, (short) 4),
                new ListGroupsRequest.Builder(new ListGroupsRequestData()).build((short) 4),
                1,
                holdsFrame);
        return new Exchange(
                new Connection("c", slot, null, 0),
                parsed,
                true,
                false,
                new IncomingFrame("c", 100, 0, share, () -> false),
                0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasesTheMemoryOfACompletedRequestWhenItsConnectionCloses(boolean holdsFrame) throws Exception {
        // Given a reply that waits for the response of an earlier request
        var exchange = exchange(holdsFrame);
        exchange.started(CompletableFuture.completedFuture(new Reply.None()));

        // When
        exchange.abandon();

        // Then
        assertEquals(MEMORY_BYTES, memory.free());
    }
}
