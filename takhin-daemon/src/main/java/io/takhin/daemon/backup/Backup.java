package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in backups. Every node answers the requests for a {@link ConsistentCut}, which {@code takhin backup
 * create} needs too. A node with {@code backup.url} also runs a {@link ContinuousBackup}, and asks for a restore point
 * before it deletes records or stops. Thread-safe.
 */
public final class Backup implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Backup.class);

    /** How long a deletion or a shutdown waits for a restore point. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);

    /** How long it waits for a metadata leader. The last node of a cluster that stops has none. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY = Duration.ofMillis(100);

    /** Runs requests that wait for the backend or for other threads, but never for the store itself. */
    private static final Executor WAITING = Thread.ofVirtual().name("takhin-backup-request")::start;

    private final Backend backend;
    private final GuardedBackend guarded;
    private final BackupPeers peers;
    private final LocalLogs logs;
    private final ClusterOffsets offsets;
    private final @Nullable ContinuousBackup continuous;
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * Answers the requests of other nodes from now on.
     *
     * @param options empty without a continuous backup
     */
    public Backup(Backend backend, TopicConfigRules rules, Optional<BackupOptions> options) {
        var transactions = new AppendGate();
        this.backend = backend;
        this.peers = new BackupPeers(backend, this::answer);
        this.logs = new LocalLogs(backend, rules, transactions);
        this.offsets = new ClusterOffsets(backend, peers, rules);
        this.continuous =
                options.map(set -> new ContinuousBackup(set, offsets, logs)).orElse(null);
        this.guarded = new GuardedBackend(
                backend,
                transactions,
                continuous == null ? null : request -> CompletableFuture.runAsync(() -> flush(request), WAITING),
                FLUSH_TIMEOUT);
        peers.serve();
    }

    /**
     * What a backup keeps of the metadata.
     *
     * @param topicDefaults the defaults of topic configs that the node's configuration changes
     */
    public static BackupMetadata metadataOf(MetadataImage image, Map<String, String> topicDefaults) {
        return ClusterOffsets.metadataOf(image, topicDefaults);
    }

    /** The backend that listeners and coordinators have to use. */
    public Backend guarded() {
        return guarded;
    }

    /** Starts the continuous backup, once the node is ready. */
    public void start() {
        if (continuous != null) {
            continuous.start();
        }
    }

    private CompletableFuture<? extends Record> answer(BackupRequest request) {
        if (request instanceof BackupRequest.ReadOffsets read) {
            return BackupPeers.async(WAITING, () -> logs.offsets(read));
        }
        var running = continuous;
        if (running == null || closed.getCount() == 0) {
            return request instanceof BackupRequest.Flush && running == null
                    ? CompletableFuture.completedFuture(
                            new BackupRequest.Flushed("the metadata leader has no backup.url"))
                    : CompletableFuture.failedFuture(new IOException("the node has no backup"));
        }
        return switch (request) {
            case BackupRequest.Store store -> running.store(store);
            case BackupRequest.ReadProgress read -> BackupPeers.async(WAITING, () -> running.report(read));
            case BackupRequest.Flush flush -> BackupPeers.async(WAITING, () -> running.flush(flush));
            case BackupRequest.ReadOffsets _ -> throw new IllegalStateException("answered above");
        };
    }

    /** Makes a consistent cut. Fails if the metadata has no leader. */
    public CompletableFuture<Outcome<Cut>> cut() {
        return BackupPeers.async(WAITING, () -> {
            try {
                return Outcome.done(ConsistentCut.of(offsets));
            } catch (IOException e) {
                return Outcome.reject(Rejection.Reason.NOT_READY, "the metadata can't be read: " + e.getMessage());
            }
        });
    }

    /** Asks whichever node leads the metadata for a restore point, and logs if none comes about in time. */
    private void flush(BackupRequest.Flush request) {
        long startNanos = System.nanoTime();
        long deadline = startNanos + TimeUnit.MILLISECONDS.toNanos(request.waitMs());
        String problem;
        while (true) {
            try {
                var rest = request.within(TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
                var reply = peers.call(peers.coordinator(), rest, BackupRequest.Flushed.class);
                problem = BackupPeers.await(reply, deadline + RETRY.toNanos()).problem();
                break;
            } catch (IOException e) {
                problem = e.getMessage();
            }
            boolean leaderless = backend.cluster().controllerId().isEmpty()
                    && System.nanoTime() - startNanos > ELECTION_TIMEOUT.toNanos();
            if (leaderless || deadline - System.nanoTime() < RETRY.toNanos() || isClosedWithin(RETRY)) {
                break;
            }
        }
        if (problem != null) {
            LOG.atWarn()
                    .addKeyValue("when", request.reason())
                    .addKeyValue("reason", problem)
                    .log("no restore point was stored, so the newest records may be missing in the backup");
        }
    }

    private boolean isClosedWithin(Duration time) {
        try {
            return closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** The state of the continuous backup; empty without one. */
    public Optional<BackupMetrics> metrics() {
        return Optional.ofNullable(continuous).map(ContinuousBackup::metrics);
    }

    /** What the health says about the continuous backup; empty without a problem. */
    public Optional<String> problem() {
        return Optional.ofNullable(continuous).flatMap(ContinuousBackup::problem);
    }

    /** The offset before which the newest restore point has the records of a partition; 0 if that is unknown. */
    public long storedEnd(PartitionId partition) {
        return continuous == null ? 0 : continuous.storedEnd(partition);
    }

    /**
     * Refuses further records of clients, and waits some seconds for a restore point with all that this node has
     * acknowledged. Called while the backend is still open.
     */
    public void storeLastRecords() {
        if (continuous != null) {
            guarded.stopClientAppends()
                    .copy()
                    .completeOnTimeout(null, ELECTION_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            var reason = "before stopping node " + backend.cluster().nodeId();
            flush(new BackupRequest.Flush(reason, null, -1, -1, false, FLUSH_TIMEOUT.toMillis()));
        }
    }

    /** Stops within a few seconds. */
    @Override
    public void close() {
        closed.countDown();
        if (continuous != null) {
            continuous.close();
        }
    }
}
