package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A change that has not been answered yet.
 *
 * <pre>
 * WAITING → TAKEN     the worker handles it; after the deadline the outcome is unknown
 * WAITING → EXPIRED   the deadline passed first: nothing was changed
 * </pre>
 */
final class PendingChange<T> {

    private enum State {
        WAITING,
        TAKEN,
        EXPIRED
    }

    final MetadataChange<T> change;
    final boolean dryRun;
    final CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    PendingChange(MetadataChange<T> change, boolean dryRun) {
        this.change = change;
        this.dryRun = dryRun;
    }

    /** Starts handling the change; false if it has expired. */
    boolean take() {
        return state.compareAndSet(State.WAITING, State.TAKEN);
    }

    /** Called at the deadline. */
    void expire() {
        if (state.compareAndSet(State.WAITING, State.EXPIRED)) {
            reject(new Rejection(
                    Rejection.Reason.OVERLOADED,
                    "the change was not started before its deadline; nothing was changed"));
        } else {
            answer.complete(new Outcome.Unknown<>("the change was started but did not complete before its deadline"));
        }
    }

    void reject(Rejection rejection) {
        answer.complete(new Outcome.Rejected<>(rejection));
    }
}
