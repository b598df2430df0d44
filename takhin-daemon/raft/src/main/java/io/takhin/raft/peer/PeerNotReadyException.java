package io.takhin.raft.peer;

import java.io.IOException;

/** A node is starting, or waits for the leader that adds it. */
public final class PeerNotReadyException extends IOException {

    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for users. */
    public PeerNotReadyException(String message) {
        super(message);
    }
}
