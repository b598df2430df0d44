package io.takhin.daemon.kafka.net;

import io.takhin.common.net.ConnectionSlots;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Limits the number of connections to the configured numbers, and to what the process has file descriptors and memory
 * for. Connections are idle until their first request other than ApiVersions, after the login. Thread-safe.
 */
final class ConnectionLimits {

    private final int possible;
    private final ConnectionSlots<RequestMemory.Usage> slots;

    /** Allows at most {@code possible} connections, half of them from one address. */
    ConnectionLimits(int maxConnections, int perIpMax, int possible, RequestMemory memory) {
        this.possible = possible;
        this.slots = new ConnectionSlots<>(0, 0, memory::ofAddress);
        change(maxConnections, perIpMax);
    }

    void change(int newConnectionsMax, int newPerIpMax) {
        slots.change(Math.min(newConnectionsMax, possible), Math.min(newPerIpMax, possible / 2));
    }

    /**
     * Registers a connection as {@link ConnectionSlots#acquire}. Those from an address share the memory of requests.
     */
    Optional<ConnectionSlots.Slot<RequestMemory.Usage>> acquire(InetAddress address, Runnable close) {
        return slots.acquire(address, close);
    }

    int maxConnections() {
        return slots.max();
    }

    /** The number of connections. */
    int connections() {
        return slots.open();
    }
}
