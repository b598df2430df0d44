package io.takhin.daemon.cluster.node;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.IdSource;
import java.time.Instant;

/**
 * The ids of clusters that are founded with empty directories. Such an id is a UUID of version 7 (RFC 9562 §5.7) in
 * Kafka's text form: the time of the founding and 74 random bits. So two nodes know from their handshake which of their
 * clusters is the younger one.
 *
 * <p>A restored or converted cluster continues a history that began earlier. Its id has no time, and counts as older
 * than all ids that have one.
 */
public final class ClusterIds {

    private static final long VERSION_MASK = 0xF000;
    private static final long VERSION_7 = 0x7000;
    private static final int TIME_SHIFT = 16;

    private ClusterIds() {}

    /** Draws the id of a cluster that is founded at this time. */
    public static String draw(Instant now) {
        var random = new IdSource().draw();
        long most = (now.toEpochMilli() << TIME_SHIFT) | VERSION_7 | (random.mostSignificantBits() & 0xFFF);
        return new TopicId(most, random.leastSignificantBits()).toString();
    }

    /** Whether one cluster was founded after another. Accepts any text. */
    public static boolean isYounger(String clusterId, String other) {
        return foundedMs(clusterId) > foundedMs(other);
    }

    /** Formats a cluster id together with the time at which the cluster was founded, for messages. */
    public static String describe(String clusterId) {
        long ms = foundedMs(clusterId);
        return ms < 0 ? clusterId : clusterId + " (founded " + Instant.ofEpochSecond(ms / 1000) + ")";
    }

    private static long foundedMs(String clusterId) {
        try {
            long most = TopicId.parse(clusterId).mostSignificantBits();
            return (most & VERSION_MASK) == VERSION_7 ? most >>> TIME_SHIFT : -1;
        } catch (IllegalArgumentException e) {
            return -1;
        }
    }
}
