package io.takhin.daemon.kafka.peer;

import io.takhin.common.config.ListenerConfig;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.net.RequestParser;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.PeerLink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Sends Kafka requests to a node of the cluster. This node's requests go directly to its own handlers, others are sent
 * in Kafka's format over the connections between nodes. The listeners for clients and their authentication are not
 * involved.
 */
public final class NodeRequests {

    /** Type of the principal that handlers get for such requests. */
    public static final String PRINCIPAL_TYPE = "Node";

    /** Responses contain the addresses of the default listener, which every node has. */
    private static final ListenerName LISTENER = new ListenerName(ListenerConfig.DEFAULT_NAME);

    private final Backend backend;
    private volatile @Nullable ApiRegistry handlers;

    /**
     * Creates a sender of requests.
     *
     * @param backend provides the connections to other nodes
     */
    public NodeRequests(Backend backend) {
        this.backend = backend;
    }

    /** Handles requests from this node and others with these handlers. */
    public void serve(ApiRegistry registry) {
        handlers = registry;
        backend.peers().serve(PeerLink.Adapter.KAFKA, this::answer);
    }

    /**
     * Sends a request and returns the response. Fails with an IOException if there is no response; the request may have
     * been handled nevertheless.
     */
    public CompletableFuture<AbstractResponse> call(int node, AbstractRequest request) {
        int self = backend.nodeId();
        var header = new RequestHeader(request.apiKey(), request.version(), "takhin-node-" + self, 0);
        if (node == self) {
            return handle(header, request);
        }
        return backend.peers()
                .call(node, PeerLink.Adapter.KAFKA, request.serializeWithHeader(header))
                .thenApply(answer -> AbstractResponse.parseResponse(answer, header));
    }

    private CompletableFuture<ByteBuffer> answer(ByteBuffer frame) {
        try {
            var header = RequestParser.header(frame);
            requireServed(header);
            return handle(header, RequestParser.fromNode(header, frame))
                    .thenApply(response -> context(header).buildResponseEnvelopePayload(response));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ApiRegistry requireServed(RequestHeader header) {
        var registry = handlers;
        if (registry == null || !registry.serves(header.apiKey(), header.apiVersion())) {
            throw new InvalidRequestException(
                    header.apiKey() + " version " + header.apiVersion() + " is not supported between nodes");
        }
        return registry;
    }

    private CompletableFuture<AbstractResponse> handle(RequestHeader header, AbstractRequest request) {
        ApiRegistry registry;
        try {
            registry = requireServed(header);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return registry.handle(context(header), request).thenCompose(reply -> switch (reply) {
            case Reply.Answer(var response) -> CompletableFuture.completedFuture(response);
            case Reply.None _, Reply.Close _ ->
                CompletableFuture.failedFuture(new IOException(header.apiKey() + " was not answered"));
        });
    }

    private static RequestContext context(RequestHeader header) {
        return new RequestContext(
                header,
                header.clientId(),
                InetAddress.getLoopbackAddress(),
                Optional.empty(),
                new KafkaPrincipal(PRINCIPAL_TYPE, header.clientId()),
                LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                true,
                Optional.empty());
    }
}
