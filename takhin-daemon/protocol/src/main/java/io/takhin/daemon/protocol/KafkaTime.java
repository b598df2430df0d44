package io.takhin.daemon.protocol;

import java.time.InstantSource;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** A wall clock for Kafka's classes. Durations are those of the system. */
public record KafkaTime(InstantSource clock) implements Time {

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
        throw new UnsupportedOperationException("logs and coordinators do not sleep");
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        SYSTEM.waitObject(object, condition, deadlineMs - milliseconds() + SYSTEM.milliseconds());
    }
}
