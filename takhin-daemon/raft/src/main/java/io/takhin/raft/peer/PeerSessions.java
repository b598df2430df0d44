package io.takhin.raft.peer;

import io.takhin.common.config.Limit;
import io.takhin.common.net.ConnectionSlots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The open connections of a listener, within limits. They are idle until the handshake is complete. Real peers complete
 * it at once, so silent connections can't keep peers out. Thread-safe.
 */
final class PeerSessions {

    /**
     * Maximum number of connections. It is twice the limit per address, so that one address can't keep other addresses
     * out.
     */
    @Limit(
            of = "Connections of peers",
            value = "a new connection replaces one without a completed handshake; without one, it is closed")
    static final int MAX = 2 * PeerSessions.ADDRESS_MAX;

    /**
     * Maximum number of connections from one address. The leader of each Raft group has one connection, and each member
     * has three. Behind a proxy, all of them have the same address.
     */
    @Limit(of = "Connections of peers from one address", value = "as for all connections of peers")
    static final int ADDRESS_MAX = PeerLimits.RAFT_GROUPS_MAX + 3 * PeerLimits.MEMBERS_MAX;

    private final ConnectionSlots<Object> slots = new ConnectionSlots<>(MAX, ADDRESS_MAX, Object::new);
    private final Map<PeerSession, ConnectionSlots.Slot<Object>> sessions = new ConcurrentHashMap<>();

    /** Adds a new connection; false if it is refused. */
    boolean add(PeerSession session) {
        var slot = slots.acquire(session.address(), session::close);
        slot.ifPresent(acquired -> sessions.put(session, acquired));
        return slot.isPresent();
    }

    /** Called when the handshake of a connection is complete. */
    void named(PeerSession session) {
        var slot = sessions.get(session);
        if (slot != null) {
            slot.idle(false);
        }
    }

    void remove(PeerSession session) {
        var slot = sessions.remove(session);
        if (slot != null) {
            slot.close();
        }
        synchronized (sessions) {
            sessions.notifyAll();
        }
    }

    List<PeerSession> all() {
        return new ArrayList<>(sessions.keySet());
    }

    /** Waits until all connections have ended, or for a time. */
    void awaitNone(long timeoutMs) {
        synchronized (sessions) {
            long deadline = System.nanoTime() + timeoutMs * 1_000_000;
            for (long leftMs = timeoutMs;
                    !sessions.isEmpty() && leftMs > 0;
                    leftMs = (deadline - System.nanoTime()) / 1_000_000) {
                try {
                    sessions.wait(leftMs);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }
}
