package io.takhin.raft.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Answers the messages of other nodes that Raft itself does not need. */
public interface PeerMessageHandler {

    /** Whether nodes that are not members of the cluster may send this request. */
    boolean isPublic(ByteBuffer query);

    /**
     * Answers a message. Called on the connection's thread in the order of the messages; the sender's next messages
     * wait for the return. The other node receives the text of a failure.
     *
     * @param from the node that sent it
     * @throws UnknownRaftGroupException if this node has no such Raft group
     * @throws PeerNotReadyException if its replica does not take part in the group yet
     * @throws IOException if the message is refused
     */
    CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException;
}
