package io.takhin.daemon.port;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Ends the wait for a leader's reply once another node leads. A leader that is paused or disconnected neither replies
 * nor closes its connections, and the timeout of a request between nodes is several elections long.
 */
public final class LeaderReply {

    /**
     * The delay before the first check for a new leader. A leader that transfers its leadership answers its pending
     * requests well within this time.
     */
    private static final Duration FIRST_CHECK = Duration.ofMillis(500);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private LeaderReply() {}

    /**
     * Completes like a reply, or with {@code replaced} if {@code leader} returns another node than the one that was
     * asked. The request may have taken effect nevertheless. Does not block.
     */
    public static <T> CompletableFuture<T> unlessReplaced(
            CompletableFuture<T> reply, int asked, Supplier<OptionalInt> leader, T replaced, NodeTime time) {
        var result = reply.copy();
        check(result, () -> leader.get().orElse(asked) != asked, replaced, FIRST_CHECK, time);
        return result;
    }

    private static <T> void check(
            CompletableFuture<T> result, BooleanSupplier isReplaced, T replaced, Duration delay, NodeTime time) {
        // A timeout is cancelled by the reply, so a request that is answered in time costs no thread.
        var _ = time.completeOnTimeout(result.handle((_, _) -> true), false, delay)
                .thenAccept(answered -> {
                    if (!answered) {
                        time.after(Duration.ZERO).execute(() -> {
                            if (isReplaced.getAsBoolean()) {
                                result.complete(replaced);
                            } else {
                                check(result, isReplaced, replaced, CHECK_INTERVAL, time);
                            }
                        });
                    }
                });
    }
}
