package io.takhin.daemon.protocol;

import io.takhin.daemon.port.ClusterClock;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** A wall clock for Kafka's classes. Durations are those of the system. */
public record KafkaTime(InstantSource clock) implements Time {

    /** The time of {@link ClusterClock#SYSTEM}. */
    public static final Time CLUSTER = new KafkaTime(ClusterClock.SYSTEM);

    /** The same time without the corrections of a {@link ClusterClock}, which a node lacks while it starts. */
    public static Time local(Time time) {
        return time instanceof KafkaTime(ClusterClock cluster) ? new KafkaTime(cluster.local()) : time;
    }

    @Override
    public long milliseconds() {
        return clock.millis();
    }

    @Override
    public long nanoseconds() {
        return SYSTEM.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        throw new UnsupportedOperationException("logs, coordinators and logins do not sleep");
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        SYSTEM.waitObject(object, condition, deadlineMs - milliseconds() + SYSTEM.milliseconds());
    }
}
