package io.takhin.raft.peer;

import java.io.IOException;
import java.io.Serial;
import javax.net.ssl.SSLSocket;

/**
 * A client of the Raft port has presented no certificate, so it is not a member. It may be a node that wants to join.
 */
final class NewcomerException extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    private final transient SSLSocket connection;

    NewcomerException(SSLSocket connection) {
        super("it has no certificate of this cluster");
        this.connection = connection;
    }

    /** The connection, which is open. */
    SSLSocket connection() {
        return connection;
    }
}
