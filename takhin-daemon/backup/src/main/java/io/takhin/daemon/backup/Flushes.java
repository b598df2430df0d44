package io.takhin.daemon.backup;

import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Backend;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The requests for an unscheduled restore point, on the metadata leader. All requests that arrive while a restore point
 * is being stored share the next one. Thread-safe.
 */
final class Flushes {

    private static final int REASONS_MAX = 3;

    private static final long ATTEMPT_MS = 1500;

    /**
     * The maximum number of restore points that a request waits for. If the first reveals damage, the second is stored
     * after a check.
     */
    private static final int POINTS_MAX = 2;

    /** Trims of the partitions of a topic belong to one command if there is at most this much time between them. */
    private static final long SAME_COMMAND_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Backend backend;
    private final LocalLogs logs;
    private final Runnable wakeUp;
    private final AtomicBoolean deletion = new AtomicBoolean();

    /**
     * The partitions that were trimmed after the newest restore point. Trimming one of them again needs a new restore
     * point.
     */
    private final Map<PartitionId, ManifestKey> trimmed = new ConcurrentHashMap<>();

    /**
     * The trims whose wait timed out most recently; null if a restore point was stored since. Guarded by {@code this}.
     */
    private @Nullable TimedOut timedOut;

    /**
     * The partitions of a topic whose trims shared a wait that timed out, and when the last of these trims was
     * answered.
     */
    private record TimedOut(TopicId topic, Set<Integer> partitions, long nanos) {}

    /** The requests that the next restore point will answer; null if there are none. Guarded by this. */
    private @Nullable Waiting waiting;

    /** The requests whose restore point is being stored; null if there are none. Guarded by this. */
    private @Nullable Waiting serving;

    private static final class Waiting {
        final Set<String> reasons = new LinkedHashSet<>();
        final CompletableFuture<Void> stored = new CompletableFuture<>();
        long deadlineNanos = System.nanoTime();
    }

    /** Stores a restore point with a reason. */
    @FunctionalInterface
    interface Store {
        void run(String reason) throws IOException;
    }

    /** Creates an instance. {@code wakeUp} makes the writer's thread call {@link #serve}. */
    Flushes(Backend backend, LocalLogs logs, Runnable wakeUp) {
        this.backend = backend;
        this.logs = logs;
        this.wakeUp = wakeUp;
    }

    /**
     * Waits until a restore point has the records of a request, and is not suspected to be damaged.
     *
     * @param newest the newest restore point, which may have them already; empty while it may be damaged
     * @param failure why the backup is failing, if it is; the wait is then short
     * @throws IOException if this node has ceased to write the backup
     */
    BackupRequest.Flushed flush(
            BackupRequest.Flush request, Supplier<Optional<RestorePoint>> newest, GapLog gaps, Optional<String> failure)
            throws IOException {
        // A store that was failing may have recovered, so one short attempt is made.
        long waitMs = failure.isPresent() ? Math.min(request.waitMs(), ATTEMPT_MS) : request.waitMs();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        var topic = Optional.ofNullable(request.topic()).flatMap(backend.metadata()::topic);
        var deleted = topic.filter(_ -> request.deletesTopic());
        deleted.ifPresent(known -> gaps.deleting(known.id(), known.name()));
        // A deletion gets a restore point of its own, whose reason shows a later writer that there is no gap.
        boolean needsNew = topic.isEmpty() || (deleted.isPresent() && failure.isEmpty());
        var late = new BackupRequest.Flushed(
                failure.orElse("timed out after " + request.waitMs() + " ms waiting for the backup"));
        for (int points = 0; ; ) {
            var seen = newest.get();
            if (points > 0 && seen.isPresent()) {
                break;
            }
            if (points == POINTS_MAX) {
                return new BackupRequest.Flushed("the newest restore point is damaged, or has yet to be checked");
            }
            if (!needsNew
                    && seen.filter(point -> covers(point, topic.orElseThrow(), request, deadline))
                            .isPresent()) {
                break;
            }
            if (sharesTimeout(request)) {
                return late;
            }
            CompletableFuture<Void> awaited;
            synchronized (this) {
                // The partitions of a topic are trimmed by separate requests. They have to share the first restore
                // point, because a second one would lack what the first requests have trimmed.
                if (request.partition() >= 0 && serving != null && serving.reasons.contains(request.reason())) {
                    awaited = serving.stored;
                } else if (request.partition() >= 0
                        && !newest.get().map(RestorePoint::key).equals(seen.map(RestorePoint::key))) {
                    continue;
                } else {
                    awaited = join(request.reason(), deadline);
                    points++;
                }
            }
            wakeUp.run();
            try {
                BackupPeers.await(awaited, deadline);
            } catch (IOException e) {
                if (awaited.isCompletedExceptionally()) {
                    throw e;
                }
                timedOut(request);
                return late;
            }
        }
        if (request.partition() >= 0 && topic.isPresent()) {
            newest.get().ifPresent(point -> trimmed.put(topic.get().partition(request.partition()), point.key()));
        }
        deleted.ifPresent(known -> {
            gaps.covered(known.id(), System.nanoTime());
            deletion.set(true);
        });
        return new BackupRequest.Flushed(null);
    }

    private synchronized void timedOut(BackupRequest.Flush request) {
        var topic = request.topic();
        if (topic != null && request.partition() >= 0) {
            timedOut = new TimedOut(topic, new HashSet<>(Set.of(request.partition())), System.nanoTime());
        }
    }

    /**
     * Whether a trim follows a trim of another partition of the topic whose wait has timed out. If each partition
     * waited again, the command would time out with only some of them trimmed.
     */
    private synchronized boolean sharesTimeout(BackupRequest.Flush request) {
        var last = timedOut;
        if (last == null
                || request.partition() < 0
                || !last.topic.equals(request.topic())
                || System.nanoTime() - last.nanos > SAME_COMMAND_NANOS
                || !last.partitions.add(request.partition())) {
            return false;
        }
        timedOut = new TimedOut(last.topic, last.partitions, System.nanoTime());
        return true;
    }

    /**
     * Whether a restore point has all records of the topic, or was made for a trim of the topic and has the records of
     * the request. For any other restore point the records of the request are not enough: other partitions may be
     * trimmed next, and no restore point would then have the whole topic as it was before.
     */
    private boolean covers(RestorePoint point, TopicState topic, BackupRequest.Flush request, long deadline) {
        boolean madeForIt = request.partition() >= 0
                && point.wasMadeFor(request.reason())
                && !point.key().equals(trimmed.get(topic.partition(request.partition())));
        if (madeForIt && request.before() >= 0) {
            return request.before() <= point.stableEnd(topic.partition(request.partition()));
        }
        var ends = topic.partitions()
                .filter(id -> !madeForIt || id.partition() == request.partition())
                .collect(Collectors.toMap(id -> id, logs::end));
        try {
            for (var end : ends.entrySet()) {
                if (BackupPeers.done(end.getValue(), deadline).offset() != point.stableEnd(end.getKey())) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized CompletableFuture<Void> join(String reason, long deadlineNanos) {
        if (waiting == null) {
            waiting = new Waiting();
        }
        if (waiting.reasons.size() < REASONS_MAX) {
            waiting.reasons.add(reason);
        }
        if (deadlineNanos - waiting.deadlineNanos > 0) {
            waiting.deadlineNanos = deadlineNanos;
        }
        return waiting.stored;
    }

    /** Whether a topic deletion has been allowed to proceed since the last call. */
    boolean takeDeletion() {
        return deletion.getAndSet(false);
    }

    /** Whether somebody is waiting for a restore point. */
    synchronized boolean isWanted() {
        if (waiting != null && System.nanoTime() - waiting.deadlineNanos > 0) {
            waiting = null;
        }
        return waiting != null;
    }

    private synchronized @Nullable Waiting take() {
        var taken = isWanted() ? waiting : null;
        waiting = null;
        return taken;
    }

    /** Stores a restore point, and answers the requests that came before. After a failure they keep waiting. */
    void serve(Store store) throws IOException {
        Waiting taken;
        synchronized (this) {
            taken = take();
            serving = taken;
        }
        if (taken == null) {
            store.run("");
            trimmed.clear();
            synchronized (this) {
                timedOut = null;
            }
            return;
        }
        boolean stored = false;
        try {
            store.run(String.join(", ", taken.reasons));
            stored = true;
        } finally {
            synchronized (this) {
                serving = null;
                timedOut = stored ? null : timedOut;
            }
            if (stored) {
                taken.stored.complete(null);
            } else {
                for (var reason : taken.reasons) {
                    var _ = join(reason, taken.deadlineNanos).whenComplete((_, failure) -> {
                        var _ = failure == null
                                ? taken.stored.complete(null)
                                : taken.stored.completeExceptionally(failure);
                    });
                }
            }
        }
    }

    /** Fails the requests, so that their senders turn to the next leader. */
    void refuse() {
        var taken = take();
        if (taken != null) {
            taken.stored.completeExceptionally(new IOException("the node does not lead the metadata"));
        }
    }
}
