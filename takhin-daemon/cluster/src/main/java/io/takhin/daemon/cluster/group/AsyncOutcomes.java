package io.takhin.daemon.cluster.group;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Chains asynchronous steps that return an {@link Outcome}; each starts when the previous one has succeeded. */
public final class AsyncOutcomes {

    private AsyncOutcomes() {}

    /** The outcome of a step that runs after a successful one; otherwise the first outcome. */
    public static <T, R> CompletableFuture<Outcome<R>> then(
            Outcome<T> outcome, Function<? super T, CompletableFuture<Outcome<R>>> step) {
        return outcome.<R, CompletableFuture<Outcome<R>>>fold(step, CompletableFuture::completedFuture);
    }

    /** A step that is refused at once. */
    public static <T> CompletableFuture<Outcome<T>> refused(Rejection rejection) {
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(rejection));
    }

    /** A step that is refused at once. */
    public static <T> CompletableFuture<Outcome<T>> refused(Rejection.Reason reason, String message) {
        return refused(new Rejection(reason, message));
    }

    /** Like {@link #then}, as a function for {@link CompletableFuture#thenCompose}. */
    public static <T, R> Function<Outcome<T>, CompletableFuture<Outcome<R>>> whenDone(
            Function<? super T, CompletableFuture<Outcome<R>>> step) {
        return outcome -> then(outcome, step);
    }
}
