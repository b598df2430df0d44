package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.port.Backend;
import io.takhin.daemon.protocol.KafkaTime;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.utils.Time;

/**
 * Lets the state of a coordinator expire by {@link Backend#majorityTimeMs}, so that a wrong clock on this node can't
 * delete committed offsets early.
 */
public final class MajorityTime {

    private MajorityTime() {}

    /**
     * The clock for Kafka's group coordinator: this node's time, but never earlier than the majority's time. The
     * retention of an offset counts from the timestamp of its commit, so an earlier timestamp would shorten the
     * retention.
     */
    public static Time orLater(Backend backend) {
        return new KafkaTime(
                () -> Instant.ofEpochMilli(Math.max(System.currentTimeMillis(), backend.majorityTimeMs())));
    }

    /**
     * How long to keep state whose age is measured by this node's clock: the usual duration, plus the time by which the
     * clock is ahead of the majority's time. Nothing expires while no majority answers.
     */
    public static Duration retention(Backend backend, Duration usual) {
        long aheadMs = System.currentTimeMillis() - backend.majorityTimeMs();
        return usual.plusMillis(Math.max(0, aheadMs));
    }
}
