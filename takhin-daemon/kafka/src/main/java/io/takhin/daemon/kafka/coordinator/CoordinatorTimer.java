package io.takhin.daemon.kafka.coordinator;

import java.time.Duration;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * Kafka's timing wheel, advanced by a thread that sleeps until a task is due. Kafka's {@code SystemTimerReaper} wakes
 * up five times a second. Thread-safe.
 */
public final class CoordinatorTimer implements Timer {

    private static final Duration WAIT = Duration.ofHours(1);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

    private final SystemTimer wheel;
    private final Thread thread;

    /** Starts the timer; the names of its threads begin with {@code prefix}. */
    public CoordinatorTimer(String prefix) {
        this.wheel = new SystemTimer(prefix + "timeouts");
        this.thread = Thread.ofPlatform().daemon().name(prefix + "timer").start(this::run);
    }

    private void run() {
        try {
            while (true) {
                var _ = wheel.advanceClock(WAIT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void add(TimerTask task) {
        wheel.add(task);
    }

    @Override
    public boolean advanceClock(long timeoutMs) throws InterruptedException {
        return wheel.advanceClock(timeoutMs);
    }

    @Override
    public int size() {
        return wheel.size();
    }

    /** Ends the threads; tasks that are not due yet never run. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(END_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        wheel.close();
    }
}
