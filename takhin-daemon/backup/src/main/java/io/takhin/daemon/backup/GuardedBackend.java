package io.takhin.daemon.backup;

import io.takhin.common.backup.Gap;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.ForwardingBackend;
import io.takhin.daemon.port.log.AppendRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A backend with the guarantees that backups need from every port. Writes of the transaction coordinator pass the
 * {@link AppendGate} of a {@link ConsistentCut}, and those of clients pass {@link AppendPauses}. A request that deletes
 * records, or sets their retention, first waits for a restore point that has them, for a limited time. Everything else
 * is forwarded. Thread-safe.
 */
final class GuardedBackend extends ForwardingBackend {

    /**
     * The minimum wait for a restore point. A caller with a short timeout gets an unknown outcome rather than a gap in
     * the backup.
     */
    private static final long FLUSH_MS_MIN = 3000;

    /** How long a change without a restore point is remembered, for the reply to its request. */
    private static final Duration UNSTORED_KEPT = Duration.ofMinutes(10);

    private final Backend backend;
    private final AppendGate transactions;
    private final @Nullable Function<BackupRequest.Flush, CompletableFuture<Boolean>> flush;
    private final Duration flushTimeout;
    private final AppendPauses pauses;
    private final Set<Changed> unstored = ConcurrentHashMap.newKeySet();

    /** What a change applies to: a partition of a topic, or -1 for the topic. The topic is null for the defaults. */
    private record Changed(@Nullable TopicId topic, int partition) {}

    /**
     * Wraps a backend.
     *
     * @param flush completes with true when there is a restore point, with false when its time is up; null without a
     *     continuous backup
     */
    GuardedBackend(
            Backend backend,
            AppendGate transactions,
            AppendPauses pauses,
            @Nullable Function<BackupRequest.Flush, CompletableFuture<Boolean>> flush,
            Duration flushTimeout) {
        super(backend);
        this.backend = backend;
        this.transactions = transactions;
        this.pauses = pauses;
        this.flush = flush;
        this.flushTimeout = flushTimeout;
    }

    @Override
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request) {
        if (request.origin() != AppendOrigin.CLIENT) {
            return backend.metadata()
                                    .topic(partition.topicId())
                                    .map(ConsistentCut.Part::of)
                                    .orElse(null)
                            == ConsistentCut.Part.TRANSACTIONS
                    ? transactions.pass(() -> backend.append(partition, request))
                    : backend.append(partition, request);
        }
        return flush == null
                ? backend.append(partition, request)
                : pauses.pass(partition.topicId(), () -> backend.append(partition, request));
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> delete(String topic, ChangeOptions options) {
        return delete(topic, null, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> delete(String topic, @Nullable TopicId id, ChangeOptions options) {
        if (flush == null || options.dryRun()) {
            return backend.delete(topic, id, options);
        }
        // This node may not know yet that the topic exists, or that its protection was lifted.
        return backend.refresh(options.timeout()).thenCompose(now -> {
            var found = now.flatMap(image -> image.existing(topic, id));
            return found instanceof Outcome.Done<TopicState>(var known)
                    ? after(
                            beforeDeleting(Optional.of(known)),
                            options,
                            rest -> backend.delete(topic, known.id(), rest))
                    : CompletableFuture.completedFuture(found);
        });
    }

    private static Optional<BackupRequest.Flush> beforeDeleting(Optional<TopicState> topic) {
        return topic.filter(known -> known.deletionRefusal().isEmpty())
                .map(known ->
                        new BackupRequest.Flush(GapLog.beforeDeleting(known.name()), known.id(), -1, -1, true, 0));
    }

    @Override
    public boolean wasChangedWithoutRestorePoint(@Nullable TopicId topic, int partition) {
        return unstored.contains(new Changed(topic, partition));
    }

    private void remember(BackupRequest.Flush request, boolean stored) {
        var changed = new Changed(request.topic(), request.partition());
        if (stored) {
            unstored.remove(changed);
        } else if (unstored.add(changed)) {
            CompletableFuture.delayedExecutor(UNSTORED_KEPT.toSeconds(), TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> unstored.remove(changed));
        }
    }

    @Override
    public CompletableFuture<Outcome<Long>> trim(PartitionId partition, long beforeOffset, ChangeOptions options) {
        var request = worthKeeping(backend.metadata().topic(partition.topicId()))
                .map(known -> new BackupRequest.Flush(
                        "before trimming topic " + known.name(),
                        known.id(),
                        partition.partition(),
                        beforeOffset,
                        false,
                        0));
        return after(request, options, rest -> backend.trim(partition, beforeOffset, rest));
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> alterConfigs(
            String topic, ConfigChange change, ChangeOptions options) {
        var request = worthKeeping(backend.metadata().topic(topic))
                .filter(_ -> changesRetention(change))
                .map(known -> new BackupRequest.Flush(
                        "before changing the retention of topic " + topic, known.id(), -1, -1, false, 0));
        if (request.isEmpty() && !options.dryRun()) {
            backend.metadata().topic(topic).ifPresent(known -> unstored.remove(new Changed(known.id(), -1)));
        }
        return after(request, options, rest -> backend.alterConfigs(topic, change, rest));
    }

    @Override
    public CompletableFuture<Outcome<ClusterControl>> alterNodeConfigs(
            String node, ConfigChange change, ChangeOptions options) {
        var request = Optional.of(BackupRequest.Flush.ofAllTopics("before changing the default retention", 0))
                .filter(_ -> changesRetention(change));
        if (request.isEmpty() && !options.dryRun()) {
            unstored.remove(new Changed(null, -1));
        }
        return after(request, options, rest -> backend.alterNodeConfigs(node, change, rest));
    }

    private static Optional<TopicState> worthKeeping(Optional<TopicState> topic) {
        return topic.filter(known -> !Gap.isExpectedIn(known.name()));
    }

    private static boolean changesRetention(ConfigChange change) {
        return Stream.concat(change.set().keySet().stream(), change.remove().stream())
                .anyMatch(name -> name.contains("retention.") || name.endsWith("cleanup.policy"));
    }

    /**
     * Waits for a restore point, and then makes a change. The wait gets half of the caller's timeout, but at least
     * {@link #FLUSH_MS_MIN}.
     */
    private <T> CompletableFuture<T> after(
            Optional<BackupRequest.Flush> request,
            ChangeOptions options,
            Function<ChangeOptions, CompletableFuture<T>> change) {
        if (flush == null || request.isEmpty() || options.dryRun()) {
            return change.apply(options);
        }
        var half = options.timeout().dividedBy(2);
        long waitMs = Math.min(flushTimeout.toMillis(), Math.max(FLUSH_MS_MIN, half.toMillis()));
        long startNanos = System.nanoTime();
        return flush.apply(request.get().within(waitMs))
                .thenAccept(stored -> remember(request.get(), stored))
                .thenCompose(_ -> change.apply(options.within(
                        options.timeout().minusNanos(Math.min(half.toNanos(), System.nanoTime() - startNanos)))));
    }

    @Override
    public CompletableFuture<Outcome<Boolean>> changeMirror(MirrorChange change, ChangeOptions options) {
        var deleted = change instanceof MirrorChange.DeleteCopy delete
                ? backend.metadata().topic(delete.topic())
                : Optional.<TopicState>empty();
        return after(beforeDeleting(deleted), options, rest -> backend.changeMirror(change, rest));
    }
}
