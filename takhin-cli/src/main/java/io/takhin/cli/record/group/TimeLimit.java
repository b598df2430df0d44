package io.takhin.cli.record.group;

import io.takhin.cli.output.Text;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Enforces {@code --timeout} for a member of a group. The member checks the time between its steps, but many calls of
 * Kafka's clients wait much longer for a cluster that does not answer. Such a call is interrupted. Thread-safe.
 */
final class TimeLimit {

    /** The time after the timeout in which the member can finish its step and commit. */
    private static final Duration CLUSTER_GRACE = Duration.ofSeconds(3);

    /**
     * How long the reader of the output may take beyond the command's timeout, and how long the first record may stay
     * unread without a warning.
     */
    static final Duration READER_GRACE = Duration.ofSeconds(5);

    /** The longest wait of a member that leaves after it was interrupted. */
    private static final Duration LAST_WAIT = Duration.ofMillis(500);

    /** The work of a member, up to leaving its group. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final ConsumerGroupRequest request;
    private final Thread member = Thread.currentThread();

    /** Interrupts the member unless it is cancelled. The monitor guards it and the next field. */
    private CompletableFuture<Boolean> alarm = new CompletableFuture<>();

    private boolean expired;

    /** Creates the time limit for the calling thread. */
    TimeLimit(ConsumerGroupRequest request) {
        this.request = request;
    }

    /** Runs the work, and throws DEADLINE if it had to be interrupted. */
    void enforce(Work work) throws IOException, InterruptedException {
        request.timeout().ifPresent(this::interruptAfter);
        try {
            work.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (cancel()) {
                throw KafkaClients.timedOut(
                        request, " after " + Text.duration(request.timeout().orElseThrow()), e);
            }
            throw e;
        } finally {
            if (cancel()) {
                var _ = Thread.interrupted();
            }
        }
    }

    /**
     * Called at each step of a wait for the reader of the output. Throws DEADLINE once the command's timeout is
     * exceeded by more than {@code READER_GRACE}.
     */
    void waitingForReader(long elapsedNs) {
        request.timeout().filter(timeout -> elapsedNs > timeout.toNanos()).ifPresent(timeout -> {
            if (elapsedNs > timeout.plus(READER_GRACE).toNanos()) {
                throw TakhinException.of(
                        ErrorCode.DEADLINE, "timed out after " + Text.duration(timeout) + " waiting for the reader");
            }
            interruptAfter(Duration.ZERO);
        });
    }

    /** The timeout for a step of leaving the group, which is short if the cluster has not answered in time. */
    synchronized Duration forLeaving(Duration usual) {
        return expired ? LAST_WAIT : usual;
    }

    private synchronized void interruptAfter(Duration left) {
        alarm.cancel(false);
        alarm = new CompletableFuture<>();
        var _ = alarm.completeOnTimeout(true, left.plus(CLUSTER_GRACE).toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(this::expire);
    }

    /** Interrupts the member. Does nothing if the alarm was replaced just as it went off. */
    private synchronized void expire() {
        if (alarm.isDone()) {
            expired = true;
            member.interrupt();
        }
    }

    /** Prevents further interrupts, and returns whether there was one. */
    private synchronized boolean cancel() {
        alarm.cancel(false);
        alarm = new CompletableFuture<>();
        return expired;
    }
}
