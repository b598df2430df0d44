package io.takhin.daemon.kafka.net;

import io.takhin.common.net.ConnectionSlots;
import io.takhin.daemon.kafka.api.RecentRefusal;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Limits the number of connections to the configured numbers, and to what the process has file descriptors and memory
 * for. Connections are idle until their first request other than ApiVersions, after the login. Thread-safe.
 */
final class ConnectionLimits {

    private final int possible;
    private final ConnectionSlots<RequestMemory.Usage> slots;

    private final RecentRefusal<Refusal> last = new RecentRefusal<>();

    private record Refusal(InetAddress address, boolean inTotal) {}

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
     * Registers a connection, see {@link ConnectionSlots#acquire}. Connections from one address share a limit on
     * request memory.
     */
    Optional<ConnectionSlots.Slot<RequestMemory.Usage>> acquire(InetAddress address, Runnable close) {
        var slot = slots.acquire(address, close);
        if (slot.isEmpty()) {
            last.set(new Refusal(address, slots.open() >= slots.max()), System.nanoTime());
        }
        return slot;
    }

    /** Describes the last refusal of a connection and names the limit to raise, if it was recent. */
    Optional<String> refusal(long nowNanos) {
        return last.get(nowNanos).map(refusal -> {
            int limit = refusal.inTotal ? slots.max() : slots.perAddressMax();
            var setting = refusal.inTotal ? "kafka.maxConnections" : "kafka.maxConnectionsPerAddress";
            boolean ofProcess = limit == (refusal.inTotal ? possible : possible / 2);
            return "connections of Kafka clients from " + refusal.address.getHostAddress()
                    + " are refused at the limit of "
                    + limit + (refusal.inTotal ? " in total" + busiest() : " for one address")
                    + "; look for a client that leaks connections, or raise "
                    + (ofProcess ? "the process's limit of open files, and with TLS its heap" : setting);
        });
    }

    /**
     * Names the address with the most connections. At the total limit, that is usually not the address of the refused
     * client.
     */
    private String busiest() {
        return slots.busiest()
                .map(most -> " (" + most.getKey().getHostAddress() + " has " + most.getValue() + ")")
                .orElse("");
    }

    int maxConnections() {
        return slots.max();
    }

    /** The number of connections. */
    int connections() {
        return slots.open();
    }
}
