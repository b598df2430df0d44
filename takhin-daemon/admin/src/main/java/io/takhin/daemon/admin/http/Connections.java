package io.takhin.daemon.admin.http;

import io.takhin.common.net.ConnectionSlots;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The open connections of a server, within limits. A share of them is not available to streams, so that commands always
 * get through. Thread-safe.
 */
final class Connections {

    /** One in this many connections is reserved for requests other than streams. */
    private static final int RESERVED_SHARE = 8;

    private final HttpLimits limits;
    private final ConnectionSlots<Object> slots;
    private final Map<HttpConnection, ConnectionSlots.Slot<Object>> open = new HashMap<>();
    private int streams;

    Connections(HttpLimits limits) {
        this.limits = limits;
        this.slots = new ConnectionSlots<>(limits.maxConnections(), limits.maxConnectionsPerAddress(), Object::new);
    }

    /**
     * Adds a connection and closes another one if necessary; false if the limit is reached and all others are
     * processing requests.
     */
    boolean add(HttpConnection connection) {
        var slot = slots.acquire(connection.address(), connection::abort);
        if (slot.isEmpty()) {
            return false;
        }
        synchronized (this) {
            open.put(connection, slot.get());
        }
        return true;
    }

    /** Sets whether a connection waits for its client: for a request, or for the rest of one. */
    synchronized void idle(HttpConnection connection, boolean isIdle) {
        var slot = open.get(connection);
        if (slot != null) {
            slot.idle(isIdle);
        }
    }

    /** Counts a connection as a stream until {@link #streamEnded}; false if there are too many. */
    synchronized boolean streamStarted() {
        int max = limits.maxConnections() - Math.ceilDiv(limits.maxConnections(), RESERVED_SHARE);
        if (streams >= max) {
            return false;
        }
        streams++;
        return true;
    }

    /** Called when a stream has ended. */
    synchronized void streamEnded() {
        streams--;
    }

    /** Called when a connection is closed. */
    synchronized void remove(HttpConnection connection) {
        var slot = open.remove(connection);
        if (slot != null) {
            slot.close();
        }
        notifyAll();
    }

    /** The number of open connections. */
    synchronized int size() {
        return open.size();
    }

    /** A copy of the open connections. */
    synchronized List<HttpConnection> all() {
        return List.copyOf(open.keySet());
    }

    /** Waits until all connections are closed or the timeout expires. */
    synchronized void awaitNone(Duration timeout) throws InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        long leftMs = timeout.toMillis();
        while (!open.isEmpty() && leftMs > 0) {
            wait(leftMs);
            leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
        }
    }
}
