package io.takhin.raft.peer;

import java.io.IOException;

/** A peer refused a request; the connection remains usable. */
public final class PeerRefusalException extends IOException {

    private static final long serialVersionUID = 1L;

    PeerRefusalException(String why) {
        super(why);
    }
}
