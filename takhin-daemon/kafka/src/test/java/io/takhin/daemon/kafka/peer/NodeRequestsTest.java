package io.takhin.daemon.kafka.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.PeerLink;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeRequestsTest implements PeerLink {

    private Function<ByteBuffer, CompletableFuture<ByteBuffer>> answerer = _ -> new CompletableFuture<>();

    /** A handler that is never called. */
    private record Served(ApiKeys key) implements ApiHandler<AbstractRequest> {
        @Override
        public CompletableFuture<Reply> handle(RequestContext context, AbstractRequest request) {
            throw new UnsupportedOperationException("only parsed");
        }
    }

    @Override
    public void serve(Adapter adapter, Function<ByteBuffer, CompletableFuture<ByteBuffer>> newAnswerer) {
        answerer = newAnswerer;
    }

    @Override
    public void serveNewcomers(Newcomers server) {
        throw new UnsupportedOperationException("only answers");
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int node, Adapter adapter, ByteBuffer request) {
        throw new UnsupportedOperationException("only answers");
    }

    @BeforeEach
    void start() {
        var backend = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (_, _, _) -> this);
        new NodeRequests(backend).serve(new ApiRegistry(List.of(new Served(ApiKeys.DESCRIBE_GROUPS))));
    }

    private String refusal(ByteBuffer frame) {
        var failure = assertThrows(
                CompletionException.class, () -> answerer.apply(frame).join());
        return assertInstanceOf(InvalidRequestException.class, failure.getCause())
                .getMessage();
    }

    @Test
    void refusesAnApiThatIsNotServedBeforeItParsesTheRequest() {
        // Given
        var header = new RequestHeader(ApiKeys.PRODUCE, (short) 9, "node", 1).data();
        var frame = RequestUtils.serialize(header, (short) 2, new DescribeGroupsRequestData(), (short) 0);

        // Then
        assertEquals("PRODUCE version 9 is not supported between nodes", refusal(frame));
    }

    @Test
    void limitsTheFieldsOfARequest() {
        // Given
        var groups = new DescribeGroupsRequestData().setGroups(Collections.nCopies(600_000, ""));
        var request = new DescribeGroupsRequest.Builder(groups).build((short) 5);

        // Then
        var refusal = refusal(request.serializeWithHeader(new RequestHeader(request.apiKey(), (short) 5, "node", 1)));
        assertEquals(
                "DESCRIBE_GROUPS version 5: " + new InvalidRequestException("the request has too many fields"),
                refusal);
    }
}
