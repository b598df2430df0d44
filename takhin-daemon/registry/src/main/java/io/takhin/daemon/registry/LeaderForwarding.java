package io.takhin.daemon.registry;

import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.PeerLink;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.log.PartitionReplicas;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends changes to the node that leads {@code _schemas}, where they queue in order. Correctness does not need that, but
 * under load the leader would win nearly every race for the end of the log. If the leader does not answer, this node
 * decides. Deletions are not forwarded, because their repetition would be answered as an error. Thread-safe.
 *
 * @param local decides on this node
 */
record LeaderForwarding(Backend backend, SchemaApi local) implements SchemaApi {

    private static final int TIMEOUT_S = 10;

    /** A request whose sender the first node has authenticated. */
    record Forwarded(
            String method,
            String path,
            String query,
            String body,
            String principal,
            String address,
            List<String> groups) {}

    /** Answers the requests of other nodes from now on. */
    void serve() {
        backend.peers().serve(PeerLink.Adapter.REGISTRY, frame -> {
            var forwarded = read(frame, Forwarded.class);
            var caller = new Caller(
                    forwarded.principal, InetAddress.ofLiteral(forwarded.address), false, Set.copyOf(forwarded.groups));
            var request = new Request(forwarded.method, forwarded.path, forwarded.query, forwarded.body, caller);
            return CompletableFuture.supplyAsync(
                    () -> ByteBuffer.wrap(RecordJson.toBytes(local.handle(request))),
                    task -> Thread.ofVirtual().name("takhin-schemas-forwarded").start(task));
        });
    }

    @Override
    public Response handle(Request request) {
        boolean changes = request.method().equals("PUT")
                || (request.method().equals("POST") && request.path().matches("/+subjects/.*/versions/*"));
        var leader = changes ? leader() : OptionalInt.empty();
        if (leader.isEmpty() || leader.getAsInt() == backend.nodeId()) {
            return local.handle(request);
        }
        var caller = request.caller();
        var forwarded = new Forwarded(
                request.method(),
                request.path(),
                request.query(),
                request.body(),
                caller.principal(),
                // The other node may not have the interface that the scope of an IPv6 address names.
                caller.address().getHostAddress().replaceAll("%.*", ""),
                List.copyOf(caller.groups()));
        try {
            var reply = backend.peers()
                    .call(leader.getAsInt(), PeerLink.Adapter.REGISTRY, ByteBuffer.wrap(RecordJson.toBytes(forwarded)))
                    .get(TIMEOUT_S, TimeUnit.SECONDS);
            return read(reply, Response.class);
        } catch (ExecutionException | TimeoutException e) {
            var response = local.handle(request);
            return response.status() == 503
                    ? Response.error(500, 50002, "The change may or may not have been made: its leader did not answer.")
                    : response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Response.error(500, 50002, "The change may or may not have been made: the node is stopping.");
        }
    }

    /** Whether any other node answers a request for the registry. */
    static CompletableFuture<Boolean> isServedElsewhere(Backend backend) {
        var request = RecordJson.toBytes(new Forwarded("GET", "/", "", "", Caller.ANONYMOUS, "127.0.0.1", List.of()));
        return backend.nodes().stream()
                .filter(node -> node.id() != backend.nodeId())
                .map(node -> backend.peers()
                        .call(node.id(), PeerLink.Adapter.REGISTRY, ByteBuffer.wrap(request))
                        .handle((_, failure) -> failure == null))
                .reduce(
                        CompletableFuture.completedFuture(false),
                        (one, other) -> one.thenCombine(other, Boolean::logicalOr));
    }

    private OptionalInt leader() {
        var topic = backend.metadata().topic(TopicNames.SCHEMAS).orElse(null);
        return topic != null
                        && backend.replicas(topic.partition(0)) instanceof Outcome.Done<PartitionReplicas>(var replicas)
                ? replicas.leader()
                : OptionalInt.empty();
    }

    private static <T> T read(ByteBuffer frame, Class<T> type) {
        var json = new byte[frame.remaining()];
        frame.get(json);
        try {
            return RecordJson.read(json, type, RecordJson.Unknown.IGNORE);
        } catch (JsonFormatException e) {
            throw new IllegalArgumentException("another node has sent invalid JSON", e);
        }
    }
}
