package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.port.Subscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads repeatedly until there are enough records, an error occurs, or the time is up. Between reads it waits for
 * notifications, for instance about appended records.
 *
 * @param <T> the result of a read
 */
public final class LongPoll<T> {

    private final Source<T> source;
    private final ScheduledExecutorService executor;
    private final long waitMsMax;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final PollState state = new PollState();
    private volatile boolean expired;

    /** Set by the reading thread before it waits for the first time. */
    private volatile List<Subscription> subscriptions = List.of();

    private volatile @Nullable Future<?> timer;

    /**
     * What a poll reads. The calls for one poll never overlap.
     *
     * @param <T> the result of a read
     */
    public interface Source<T> {

        /** Reads once. If this is the {@code last} read, the time is up, and its result is the answer. */
        CompletableFuture<T> read(boolean last);

        /** Whether a result is sufficient to answer before the time is up. */
        boolean isComplete(T result);

        /** Calls {@code wake}, on any thread, whenever another read may have a different result. */
        List<Subscription> subscribe(Runnable wake);
    }

    private LongPoll(Source<T> source, ScheduledExecutorService executor, long waitMsMax) {
        this.source = source;
        this.executor = executor;
        this.waitMsMax = waitMsMax;
    }

    /** Starts a poll. The future may be cancelled; it completes on a thread of the source or the executor. */
    public static <T> CompletableFuture<T> start(Source<T> source, ScheduledExecutorService executor, long waitMsMax) {
        var poll = new LongPoll<>(source, executor, waitMsMax);
        var _ = poll.answer.whenComplete((_, _) -> poll.close());
        poll.read();
        return poll.answer;
    }

    private void read() {
        boolean last = expired || waitMsMax <= 0;
        var _ = source.read(last).whenComplete((result, failure) -> {
            try {
                if (failure == null) {
                    handleResult(result, last);
                } else {
                    answer.completeExceptionally(failure);
                }
            } catch (RuntimeException e) {
                // For instance, the executor rejects tasks during shutdown.
                answer.completeExceptionally(e);
            }
        });
    }

    private void handleResult(T result, boolean last) {
        if (last || source.isComplete(result)) {
            answer.complete(result);
        } else if (timer == null) {
            subscribe();
            // Read again: records may have been appended before the subscription.
            read();
        } else if (state.rest()) {
            readLater();
        }
    }

    private void subscribe() {
        subscriptions = source.subscribe(this::wake);
        timer = executor.schedule(
                () -> {
                    expired = true;
                    wake();
                },
                waitMsMax,
                TimeUnit.MILLISECONDS);
        if (state.ended()) {
            release();
        }
    }

    /** Thread-safe. */
    private void wake() {
        if (state.signal()) {
            readLater();
        }
    }

    private void readLater() {
        executor.execute(() -> {
            if (!answer.isDone()) {
                read();
            }
        });
    }

    private void close() {
        state.end();
        release();
    }

    private void release() {
        subscriptions.forEach(Subscription::close);
        var pending = timer;
        if (pending != null) {
            pending.cancel(false);
        }
    }
}
