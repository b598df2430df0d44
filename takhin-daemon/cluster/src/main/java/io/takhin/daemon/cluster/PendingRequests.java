package io.takhin.daemon.cluster;

import io.takhin.daemon.core.Outcome;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks unanswered requests, so that closing the node completes the requests that would otherwise never complete.
 * Thread-safe.
 */
final class PendingRequests {

    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

    /** Completes with the answer, or with an unknown outcome if the node is closed first. */
    <T> CompletableFuture<Outcome<T>> track(CompletableFuture<Outcome<T>> answer) {
        Runnable unknown = () -> answer.complete(new Outcome.Unknown<>("the node stopped before the answer"));
        cancellations.add(unknown);
        return answer.whenComplete((_, _) -> cancellations.remove(unknown));
    }

    void close() {
        cancellations.forEach(Runnable::run);
    }
}
