package io.takhin.raft.peer;

import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends messages to the {@link PeerMessageHandler} of other nodes, each once and in order; {@link PeerClient}
 * implements it. Thread-safe.
 */
public interface PeerMessenger extends AutoCloseable {

    /** After a failed attempt to connect, messages to the same node fail without another attempt for this long. */
    Duration RECONNECT_BACKOFF = Duration.ofMillis(100);

    /**
     * Returns the identity of the node at an address, even if the gate refuses it. Blocks.
     *
     * @throws IOException if there is no answer in time
     */
    PeerIdentity identify(RaftMember peer, Duration timeout) throws IOException;

    /**
     * Sends a message. The answer fails with {@link UnknownRaftGroupException} or {@link PeerNotReadyException} if the
     * node did not take the message. After any other exception, such as the timeout, it may have.
     */
    CompletableFuture<byte[]> send(RaftMember peer, PeerMessage message);

    /**
     * Makes this node look for another route to a peer unless it answers something soon, see {@link PeerRoutes}.
     * Callers must do this periodically, each time before they send a request that the peer answers at once. Does not
     * block.
     *
     * @param relays returns the members that may relay, the most promising first
     */
    default void watchRoute(RaftMember peer, Supplier<List<RaftMember>> relays) {}

    @Override
    void close();
}
