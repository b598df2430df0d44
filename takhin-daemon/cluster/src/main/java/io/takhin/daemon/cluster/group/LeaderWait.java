package io.takhin.daemon.cluster.group;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.port.NodeTime;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Delays NOT_LEADER responses for a Raft group until its next leader is known, so that they can name it (KIP-951). A
 * client that learns the new leader switches at once. One that only learns that this node does not lead retries after a
 * backoff, which is usually longer than an election. Thread-safe.
 */
public final class LeaderWait {

    /** Maximum delay of a response, far longer than an election. After this delay, the client's own retries apply. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    /**
     * Sends the delayed responses. It is a separate executor, because the thread that reports a new leader has an
     * election to finish, and many requests may be waiting.
     */
    private final Executor answers;

    /**
     * Ends the wait after the timeout. It too hands off to a separate executor, because all timeouts share one thread.
     */
    private final Executor timeout;

    private final int self;
    private final Supplier<OptionalInt> leader;

    /** Completes with false if no leader was elected in time. */
    private CompletableFuture<Boolean> next = CompletableFuture.completedFuture(true);

    /** Uses this node's id, and the leader as far as this node knows it. */
    LeaderWait(int self, Supplier<OptionalInt> leader, NodeTime time) {
        this.answers = time.after(Duration.ZERO);
        this.timeout = time.after(WAIT);
        this.self = self;
        this.leader = leader;
    }

    /**
     * Returns a future with the same outcome as {@code answer}. If the outcome is that this node does not lead, and no
     * other leader is known, the future is delayed until a leader is known.
     */
    public <T> CompletableFuture<Outcome<T>> awaited(CompletableFuture<Outcome<T>> answer) {
        return answer.thenCompose(outcome -> {
            if (!isNotLeader(outcome)) {
                return CompletableFuture.completedFuture(outcome);
            }
            var change = next(true);
            // Checked after the wait began, so that a leader elected in between is not missed.
            return isLedElsewhere() ? CompletableFuture.completedFuture(outcome) : change.thenApply(_ -> outcome);
        });
    }

    private static boolean isNotLeader(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?>(var rejection) && rejection.reason() == Reason.NOT_LEADER;
    }

    private boolean isLedElsewhere() {
        var now = leader.get();
        return now.isPresent() && now.getAsInt() != self;
    }

    /** Completes when the group has a leader. After a timeout, neither current nor later callers wait. */
    CompletableFuture<?> elected() {
        if (leader.get().isPresent()) {
            return CompletableFuture.completedFuture(true);
        }
        var change = next(false);
        return leader.get().isPresent() ? CompletableFuture.completedFuture(true) : change;
    }

    private synchronized CompletableFuture<Boolean> next(boolean restartAfterTimeout) {
        if (next.isDone() && (restartAfterTimeout || next.join())) {
            next = new CompletableFuture<Boolean>().completeAsync(() -> false, timeout);
        }
        return next;
    }

    /** To be called when this node becomes leader. */
    void leads() {
        end();
    }

    /** To be called when another node may be leader. */
    void follows() {
        if (isLedElsewhere()) {
            end();
        }
    }

    private synchronized void end() {
        if (next.isDone()) {
            next = CompletableFuture.completedFuture(true);
        } else {
            next.completeAsync(() -> true, answers);
        }
    }
}
