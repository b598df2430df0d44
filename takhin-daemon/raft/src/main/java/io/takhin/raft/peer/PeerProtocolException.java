package io.takhin.raft.peer;

import java.io.IOException;

/** Received data that violates the protocol. */
public final class PeerProtocolException extends IOException {

    private static final long serialVersionUID = 1L;

    PeerProtocolException(String what) {
        super(what);
    }
}
