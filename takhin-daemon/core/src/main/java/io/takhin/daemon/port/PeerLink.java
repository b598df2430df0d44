package io.takhin.daemon.port;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;

/**
 * Connections between the same adapters on different nodes, over the shared Raft port. The adapters define the content;
 * nodes trust each other.
 */
public interface PeerLink {

    /** The adapter that a request is for. */
    enum Adapter {
        /** Requests of Kafka's protocol. */
        KAFKA,
        /** Requests of the admin RPC. */
        ADMIN,

        /** Requests for backups. */
        BACKUP,
        /** Requests for mirrors. */
        MIRROR,
        /** Requests of the schema registry. */
        REGISTRY
    }

    /** Serves a node that is not a member yet. */
    @FunctionalInterface
    interface Newcomers {

        /** Serves a connection, on the calling thread until it ends. The client has shown no certificate. */
        void serve(SSLSocket connection) throws IOException;
    }

    /** A node without peers. */
    PeerLink NONE = new PeerLink() {
        @Override
        public void serve(Adapter adapter, Function<ByteBuffer, CompletableFuture<ByteBuffer>> answerer) {
            // There are no requests.
        }

        @Override
        public void serveNewcomers(Newcomers server) {
            // There are no connections.
        }

        @Override
        public CompletableFuture<ByteBuffer> call(int node, Adapter adapter, ByteBuffer request) {
            return CompletableFuture.failedFuture(new IOException("there is no node " + node));
        }
    };

    /**
     * Handles the requests of other nodes from now on; before that they fail.
     *
     * @param answerer called on any thread, must not block; if its future fails, the request fails
     */
    void serve(Adapter adapter, Function<ByteBuffer, CompletableFuture<ByteBuffer>> answerer);

    /** Passes TLS connections of clients without a certificate to this server; before that they are closed. */
    void serveNewcomers(Newcomers server);

    /**
     * Sends a request to another node, once. Completes within a timeout. Fails with an IOException if the node does not
     * answer; it may have received the request.
     */
    CompletableFuture<ByteBuffer> call(int node, Adapter adapter, ByteBuffer request);
}
