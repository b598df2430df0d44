package io.takhin.daemon.kafka.net;

import io.takhin.common.config.Limit;
import java.time.Duration;

/**
 * The limits of a node's listeners. Those of connections and memory count over all listeners, the others for each.
 *
 * @param processors number of threads that serve a listener's connections, 1 or more
 * @param maxRequestBytes maximum size of a Produce request; a larger one is refused as too large
 * @param smallRequestBytesMax maximum size of all other requests
 * @param maxRequestFields maximum number of fields in a request, which bounds the objects that it is parsed into
 * @param requestMemoryBytes memory for the requests and responses of all connections, counted as bytes arrive; when it
 *     is used up, only one request at a time is read
 * @param maxInFlight maximum number of unanswered requests of a connection; at the limit it is not read
 * @param idleMax a connection without traffic is closed after this time
 * @param receiveMax timeout for the first request of a connection, and from the first to the last byte of a request
 * @param connectionsPerIpMax maximum number of connections from one address
 */
public record ListenerLimits(
        int processors,
        int maxRequestBytes,
        int smallRequestBytesMax,
        int maxRequestFields,
        long requestMemoryBytes,
        int maxInFlight,
        Duration idleMax,
        Duration receiveMax,
        int maxConnections,
        int connectionsPerIpMax) {

    @Limit(
            of = "Unanswered requests of a Kafka connection",
            value = "the connection is not read until some are answered")
    public static final int IN_FLIGHT_MAX = 64;

    @Limit(
            of = "Fields in a Kafka request, or one for each 4 bytes of a raised kafka.maxOtherRequestBytes",
            value = "the connection is closed")
    private static final int FIELDS_MAX = 1 << 20;

    /** The defaults of the configuration. */
    public static final ListenerLimits DEFAULT = new ListenerLimits(
            Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 32),
            100 << 20,
            4 << 20,
            FIELDS_MAX,
            96 << 20,
            IN_FLIGHT_MAX,
            Duration.ofMinutes(10),
            Duration.ofSeconds(60),
            10_000,
            5_000);

    /** Rejects limits that contradict each other. */
    public ListenerLimits {
        if (processors < 1
                || maxRequestFields < 1
                || maxInFlight < 1
                || maxConnections < 1
                || connectionsPerIpMax < 1) {
            throw new IllegalArgumentException("processors and limits are 1 or more");
        }
        if (smallRequestBytesMax < 1 || maxRequestBytes < smallRequestBytesMax) {
            throw new IllegalArgumentException("a small request is at most as large as a Produce request");
        }
    }

    /** The maximum number of fields in a request, given the maximum size of requests other than Produce. */
    public static int fieldsMax(int smallRequestBytesMax) {
        return Math.max(FIELDS_MAX, smallRequestBytesMax / 4);
    }
}
