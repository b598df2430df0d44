package io.takhin.raft.peer;

import java.io.IOException;

/**
 * A connection between nodes that was closed during the handshake. The message has the reason, which {@link PeerGate}
 * has already logged.
 */
final class HandshakeException extends IOException {

    private static final long serialVersionUID = 1;

    HandshakeException(String message) {
        super(message);
    }
}
