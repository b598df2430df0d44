package io.takhin.raft.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Identities of nodes in a cluster, and their ports. */
final class PeerFixture {

    /** Answers no message; nodes outside the cluster may ask "?". */
    static final PeerMessageHandler SILENT = new PeerMessageHandler() {
        @Override
        public boolean isPublic(ByteBuffer query) {
            return query.equals(ByteBuffer.wrap(new byte[] {'?'}));
        }

        @Override
        public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
            throw new PeerNotReadyException("not ready");
        }
    };

    /** Answers each message with its content. */
    static final PeerMessageHandler ECHO = new PeerMessageHandler() {
        @Override
        public boolean isPublic(ByteBuffer query) {
            return false;
        }

        @Override
        public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) {
            var answer = new byte[message.content().remaining()];
            message.content().get(answer);
            return CompletableFuture.completedFuture(answer);
        }
    };

    private PeerFixture() {}

    static PeerIdentity member(int id) {
        return new PeerIdentity(
                "dGFraGluLXRlc3QtY2x1cw", id, "first", 0, "start", "127.0.0.1:1", Map.of(), null, List.of(), null);
    }

    /** A port that serves what the gate admits. */
    static PeerPort port(int port, PeerGate gate, PeerMessageHandler handler) throws IOException {
        var opened = new PeerPort(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        opened.serve(gate, handler);
        return opened;
    }
}
