package io.takhin.daemon.backup;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.Backend;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses client appends while the last restore point that contains their topic is being stored, so that no record is
 * acknowledged after that restore point. Thread-safe.
 */
final class AppendPauses {

    private final Backend backend;
    private final Map<TopicId, OfTopic> topics = new ConcurrentHashMap<>();
    private volatile boolean stopping;
    private volatile long pausedUntilNanos = System.nanoTime();

    /** The appends to one topic. */
    private static final class OfTopic {
        final InFlight inFlight = new InFlight();
        volatile long pausedUntilNanos = System.nanoTime();
    }

    AppendPauses(Backend backend) {
        this.backend = backend;
    }

    /** Starts an append to a topic, unless appends are stopped or paused. */
    CompletableFuture<Outcome<Appended>> pass(TopicId topic, Supplier<CompletableFuture<Outcome<Appended>>> append) {
        var appends = topics.computeIfAbsent(topic, _ -> new OfTopic());
        return appends.inFlight.track(() -> {
            long nowNanos = System.nanoTime();
            var refusal = stopping
                    ? "the node is stopping"
                    : nowNanos - pausedUntilNanos < 0
                            ? "the cluster is stopping"
                            : nowNanos - appends.pausedUntilNanos < 0 ? "the topic is being deleted" : null;
            return refusal == null
                    ? append.get()
                    : CompletableFuture.completedFuture(Outcome.reject(Rejection.Reason.NOT_READY, refusal));
        });
    }

    /** Refuses all further appends; completes when the earlier ones have been answered. */
    CompletableFuture<Void> stop() {
        stopping = true;
        return drained();
    }

    /**
     * Refuses appends to a topic (to all topics if null) for {@code ms}. Completes when the appends in flight have been
     * answered.
     */
    CompletableFuture<Void> pause(@Nullable TopicId topic, long ms) {
        if (topic == null) {
            pausedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
            return drained();
        }
        topics.keySet().removeIf(known -> backend.metadata().topic(known).isEmpty());
        var appends = topics.computeIfAbsent(topic, _ -> new OfTopic());
        appends.pausedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        return appends.inFlight.drained();
    }

    private CompletableFuture<Void> drained() {
        return CompletableFuture.allOf(
                topics.values().stream().map(topic -> topic.inFlight.drained()).toArray(CompletableFuture[]::new));
    }
}
