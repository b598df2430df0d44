package io.takhin.daemon.kafka.net;

import io.takhin.common.record.BatchFormat;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.jspecify.annotations.Nullable;

/**
 * Closes connections that have timed out, whose login is no longer valid, or that hold memory for slow requests while
 * it is low. Owned by the processor's thread.
 */
final class ConnectionSweep {

    /** Timeout for the first complete request, including authentication. */
    private static final long FIRST_REQUEST_MAX_NS = TimeUnit.SECONDS.toNanos(15);

    /**
     * While memory is low, a connection is closed if less than this has arrived of its request since the last check.
     */
    private static final int SLOW_BYTES = 32 << 10;

    private static final long SLOW_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final Selector selector;
    private final RequestMemory memory;
    private final long receiveMaxNs;
    private final long firstRequestMaxNs;
    private final Collection<Connection> connections;
    private final BiConsumer<Connection, String> closer;
    private long checkedNs = System.nanoTime();
    private long slowCheckedNs = System.nanoTime();

    /**
     * Checks the connections of a selector.
     *
     * @param receiveMax timeout for receiving a request, from its first to its last byte
     * @param connections live view of all connections
     * @param closer closes a connection for a reason, and removes it from the view
     */
    ConnectionSweep(
            Selector selector,
            RequestMemory memory,
            Duration receiveMax,
            Collection<Connection> connections,
            BiConsumer<Connection, String> closer) {
        this.selector = selector;
        this.memory = memory;
        this.receiveMaxNs = receiveMax.toNanos();
        this.firstRequestMaxNs = Math.min(receiveMaxNs, FIRST_REQUEST_MAX_NS);
        this.connections = connections;
        this.closer = closer;
    }

    /** Closes connections that have timed out. Returns immediately if no check is due. */
    void run() {
        long now = System.nanoTime();
        if ((memory.isShort() || memory.isShortForLarge()) && now - slowCheckedNs > SLOW_CHECK_NS) {
            slowCheckedNs = now;
            closeSlow(now);
        }
        if (now - checkedNs < firstRequestMaxNs / 8) {
            return;
        }
        checkedNs = now;
        closeInvalidLogins();
        var timedOut = connections.stream().filter(each -> timedOut(each, now)).toList();
        for (var connection : timedOut) {
            closer.accept(
                    connection,
                    "timed out waiting for a complete request, for memory, or for the client to read a response");
        }
    }

    /**
     * Closes the connections whose login is no longer valid. Also called by {@link #run}, because authentication may
     * complete after the user was changed, and because tokens expire.
     */
    void closeInvalidLogins() {
        var invalid = connections.stream().filter(this::isLoginInvalid).toList();
        for (var connection : invalid) {
            closer.accept(connection, "its user was deleted or has another password, or its token is no longer valid");
        }
    }

    private void closeSlow(long now) {
        var slow = connections.stream()
                .filter(connection -> {
                    var channel = selector.channel(connection.id);
                    var frame = channel == null ? null : receiving(channel);
                    boolean isLarge = frame != null && frame.size() > BatchFormat.LARGE_BYTES;
                    boolean isShort = memory.isShort(connection.slot.shared()) || (isLarge && memory.isShortForLarge());
                    return channel != null
                            && isShort
                            && (connection.isSlow(frame, SLOW_BYTES)
                                    || (isLarge && connection.willTimeOut(frame, now, receiveMaxNs)));
                })
                .toList();
        for (var connection : slow) {
            closer.accept(connection, "memory for requests is low, and its request arrives too slowly");
        }
    }

    private boolean isLoginInvalid(Connection connection) {
        var channel = selector.channel(connection.id);
        return connection.login != null
                && channel != null
                && channel.ready()
                && !connection.login.isValid(channel.principal());
    }

    private boolean timedOut(Connection connection, long now) {
        var channel = selector.channel(connection.id);
        return channel != null
                && (connection.stalled(now, receiveMaxNs)
                        || connection.isStarved(now, receiveMaxNs)
                        || connection.isTimedOut(
                                receiving(channel),
                                channel.isMuted(),
                                now,
                                connection.hasSentRequest() ? receiveMaxNs : firstRequestMaxNs));
    }

    /** The frame of which the first bytes have arrived. */
    private static @Nullable NetworkReceive receiving(KafkaChannel channel) {
        var current = channel.currentReceive();
        return current == null || current.bytesRead() == 0 ? null : current;
    }
}
