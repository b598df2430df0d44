package io.takhin.daemon.mirror;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.PeerLink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends requests to the mirrors of all nodes. Thread-safe.
 *
 * @param local answers those for this node
 */
record MirrorNodes(Backend backend, Function<MirrorRequest, CompletableFuture<Record>> local) {

    /** Lets other nodes call {@link #local}. */
    void serve() {
        backend.peers()
                .serve(
                        PeerLink.Adapter.MIRROR,
                        json -> CompletableFuture.completedFuture(json)
                                .thenCompose(bytes -> local.apply(read(bytes, MirrorRequest.class)))
                                .thenApply(reply -> ByteBuffer.wrap(RecordJson.toBytes(reply))));
    }

    /** Requests that the metadata leader run {@link MetadataSync#now}, and waits for the result. */
    MetadataSync.Result sync(String name, List<String> only, Duration timeout) throws IOException {
        int leader = backend.cluster().controllerId().orElseThrow(() -> new IOException("the metadata has no leader"));
        var request = new MirrorRequest.Sync(name, only, UUID.randomUUID().toString());
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            var result = MirrorPorts.await(
                            call(leader, request, MirrorRequest.Synced.class),
                            Duration.ofNanos(deadlineNanos - System.nanoTime()))
                    .result();
            if (result != null) {
                return result;
            }
        }
    }

    /** Sends a request to a node, which may be this one. */
    <R extends Record> CompletableFuture<R> call(int node, MirrorRequest request, Class<R> reply) {
        return node == backend.nodeId()
                ? local.apply(request).thenApply(reply::cast)
                : backend.peers()
                        .call(node, PeerLink.Adapter.MIRROR, ByteBuffer.wrap(RecordJson.toBytes(request)))
                        .thenApply(json -> read(json, reply));
    }

    /** Sends a request to all nodes, and returns the replies that arrive in time, by node. */
    <R extends Record> Map<Integer, R> callAll(MirrorRequest request, Class<R> reply, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        var pending = new TreeMap<Integer, CompletableFuture<R>>();
        backend.cluster().nodes().forEach(node -> pending.put(node.id(), call(node.id(), request, reply)));
        var replies = new TreeMap<Integer, R>();
        pending.forEach((node, answer) -> {
            try {
                replies.put(node, MirrorPorts.await(answer, Duration.ofNanos(deadlineNanos - System.nanoTime())));
            } catch (IOException e) {
                // The node is left out of the result, and callers handle its missing reply.
            }
        });
        return replies;
    }

    private static <T> T read(ByteBuffer json, Class<T> type) {
        var bytes = new byte[json.remaining()];
        json.get(bytes);
        return RecordJson.read(bytes, type, RecordJson.Unknown.IGNORE);
    }
}
