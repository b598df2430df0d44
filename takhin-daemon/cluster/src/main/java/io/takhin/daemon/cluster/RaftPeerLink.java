package io.takhin.daemon.cluster;

import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.port.PeerLink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Sends requests between the same adapters on two nodes, as messages to the peer's replica of the metadata group. A
 * request of Kafka's protocol starts with its API key, which is not negative. Any other request starts with a negative
 * number that identifies its adapter.
 */
final class RaftPeerLink implements PeerLink {

    private static final short ADMIN = -1;
    private static final short BACKUP = -2;
    private static final short MIRROR = -3;
    private static final short REGISTRY = -4;

    private final RaftGroupMember<?> group;
    private final Peers peers;
    private final PeerRegistry registry;
    private final Map<Adapter, Function<ByteBuffer, CompletableFuture<ByteBuffer>>> answerers =
            new ConcurrentHashMap<>();

    RaftPeerLink(RaftGroupMember<?> metadata, Peers peers, PeerRegistry registry) {
        this.group = metadata;
        this.peers = peers;
        this.registry = registry;
    }

    @Override
    public void serve(Adapter adapter, Function<ByteBuffer, CompletableFuture<ByteBuffer>> answerer) {
        answerers.put(adapter, answerer);
    }

    @Override
    public void serveNewcomers(Newcomers server) {
        registry.newcomers(server);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int id, Adapter adapter, ByteBuffer content) {
        var request = adapter == Adapter.KAFKA
                ? content
                : ByteBuffer.allocate(Short.BYTES + content.remaining())
                        .putShort(code(adapter))
                        .put(content)
                        .flip();
        return group.member(id)
                .map(member -> peers.call(group.id(), member, request)
                        .thenApply(ByteBuffer::wrap)
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new IOException(
                                "node " + id + " does not answer: "
                                        + cause(failure).getMessage(),
                                cause(failure)))))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("there is no node " + id)));
    }

    private static short code(Adapter adapter) {
        return switch (adapter) {
            case ADMIN -> ADMIN;
            case BACKUP -> BACKUP;
            case MIRROR -> MIRROR;
            case REGISTRY -> REGISTRY;
            case KAFKA -> throw new IllegalArgumentException("requests of Kafka's protocol have no prefix");
        };
    }

    /** Answers a request of a peer. */
    CompletableFuture<byte[]> answer(ByteBuffer request) {
        var content = request.slice();
        short first = content.remaining() >= Short.BYTES ? content.getShort(0) : 0;
        var adapter = switch (first) {
            case ADMIN -> Adapter.ADMIN;
            case BACKUP -> Adapter.BACKUP;
            case MIRROR -> Adapter.MIRROR;
            case REGISTRY -> Adapter.REGISTRY;
            default -> Adapter.KAFKA;
        };
        var answerer = answerers.get(adapter);
        return answerer == null
                ? CompletableFuture.failedFuture(new IOException("the node is still starting"))
                : answerer.apply(
                                adapter != Adapter.KAFKA
                                        ? content.position(Short.BYTES).slice()
                                        : content)
                        .thenApply(RaftPeerLink::bytes);
    }

    private static byte[] bytes(ByteBuffer answer) {
        var bytes = new byte[answer.remaining()];
        answer.get(bytes);
        return bytes;
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
