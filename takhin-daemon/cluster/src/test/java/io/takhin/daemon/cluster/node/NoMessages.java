package io.takhin.daemon.cluster.node;

import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerNotReadyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Answers no message. */
public final class NoMessages implements PeerMessageHandler {

    @Override
    public boolean isPublic(ByteBuffer query) {
        return false;
    }

    @Override
    public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
        throw new PeerNotReadyException("not ready");
    }
}
