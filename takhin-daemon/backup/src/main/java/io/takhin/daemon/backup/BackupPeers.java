package io.takhin.daemon.backup;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.PeerLink;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends requests to the backups of other nodes, and answers theirs. Thread-safe. */
record BackupPeers(Backend backend, Handler handler) {

    /** Answers a request without blocking. */
    @FunctionalInterface
    interface Handler {
        CompletableFuture<? extends Record> answer(BackupRequest request);
    }

    /** Answers the requests of other nodes from now on. */
    void serve() {
        backend.peers()
                .serve(
                        PeerLink.Adapter.BACKUP,
                        bytes -> CompletableFuture.completedFuture(bytes)
                                .thenCompose(json -> handler.answer(read(json, BackupRequest.class)))
                                .thenApply(reply -> ByteBuffer.wrap(RecordJson.toBytes(reply))));
    }

    /** Sends a request to a node, which may be this one. */
    <R extends Record> CompletableFuture<R> call(int node, BackupRequest request, Class<R> reply) {
        return node == backend.nodeId()
                ? handler.answer(request).thenApply(reply::cast)
                : backend.peers()
                        .call(node, PeerLink.Adapter.BACKUP, ByteBuffer.wrap(RecordJson.toBytes(request)))
                        .thenApply(json -> read(json, reply));
    }

    /** The id of the metadata leader, which writes the manifests. */
    int metadataLeader() throws IOException {
        return backend.cluster().controllerId().orElseThrow(() -> new IOException("the metadata has no leader"));
    }

    private static <T> T read(ByteBuffer json, Class<T> type) {
        var bytes = new byte[json.remaining()];
        json.get(bytes);
        return RecordJson.read(bytes, type, RecordJson.Unknown.IGNORE);
    }

    /** Waits for a reply until a deadline, which is a {@link System#nanoTime} value. */
    static <T> T await(Future<T> reply, long deadlineNanos) throws IOException {
        try {
            return reply.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("timed out", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Waits for the backend until a deadline; a rejection is an exception too. */
    static <T> T done(Future<Outcome<T>> reply, long deadlineNanos) throws IOException {
        return switch (await(reply, deadlineNanos)) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw new IOException(rejection.message());
            case Outcome.Unknown<T>(var message) -> throw new IOException(message);
        };
    }
}
