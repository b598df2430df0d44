package io.takhin.raft.peer;

import java.io.IOException;

/** A node has no replica of a Raft group: it belongs to another cluster, or is about to join this one. */
public final class UnknownRaftGroupException extends IOException {

    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for users. */
    public UnknownRaftGroupException(String message) {
        super(message);
    }
}
