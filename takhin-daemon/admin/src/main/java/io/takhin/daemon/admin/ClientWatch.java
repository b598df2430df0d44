package io.takhin.daemon.admin;

import io.takhin.daemon.admin.http.HttpExchange;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the client of a change has closed its connection, after Ctrl-C or its timeout. A request can wait long:
 * in the socket of a paused node, for a leader, or for a restore point. Making the change after that wait would undo
 * the changes that the operator has made in the meantime.
 *
 * <p>Only the thread of the handler reads from the connection. Other threads get its latest observation.
 */
final class ClientWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ClientWatch.class);

    private final Thread handler = Thread.currentThread();
    private final HttpExchange exchange;
    private volatile boolean gone;

    /** Watches the connection of a request that the current thread has read completely, until the reply. */
    ClientWatch(HttpExchange exchange) {
        this.exchange = exchange;
    }

    /** Whether the client is known to be gone. Takes a millisecond in the thread of the handler. */
    boolean isGone() {
        if (!gone && handler.equals(Thread.currentThread()) && !exchange.responded() && hasClosed()) {
            gone = true;
            LOG.atInfo().addKeyValue("path", exchange.path()).log("A change is abandoned, because its client has gone");
        }
        return gone;
    }

    private boolean hasClosed() {
        try {
            return exchange.isAbandoned();
        } catch (IOException reset) {
            return true;
        }
    }
}
