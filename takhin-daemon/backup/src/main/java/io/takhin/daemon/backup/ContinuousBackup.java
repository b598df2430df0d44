package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.Tasks;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.Backend;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the continuous backup on one node. While the node is the metadata leader, one thread stores restore points
 * through a {@link BackupSession}, and a second thread checks the store and deletes expired objects. On any other node,
 * the first thread polls the leader for the state of the backup. It also checks that this node has the same store and
 * encryption key, which it needs to upload records and to take over as the writer.
 *
 * <p>An unresponsive store blocks only the backup's own threads. {@link BackupProblems} reports it.
 */
final class ContinuousBackup implements AutoCloseable {

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAINTENANCE_BACKOFF = Duration.ofSeconds(30);
    private static final Duration FLUSH_BACKOFF = Duration.ofMillis(200);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How long a new session waits for its first check of the store. Until then it does not report the restore point
     * that it has found there, because that may be damaged.
     */
    private static final Duration FIRST_CHECK_TIMEOUT = Duration.ofSeconds(5);

    private static final int THREADS = 16;

    private final BackupOptions options;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final ExpirySchedule expiry;
    private final Backend backend;
    private final BackupPeers peers;
    private final MeteredStore store;
    private final Uploader uploader;
    private final LeadingCluster cluster;
    private final BackupSearches searches;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Semaphore wakeUp = new Semaphore(0);
    private final Flushes flushes;
    private final boolean encrypted;
    private final BackupProblems problems;
    private final ExecutorService threads = Tasks.pool("takhin-backup", THREADS);
    private final ExecutorService checks = Tasks.pool("takhin-backup-check", 1);

    private final Thread owner =
            Thread.ofPlatform().daemon().name("takhin-backup").unstarted(this::run);

    /** Null unless this node leads the metadata. */
    private volatile @Nullable BackupSession session;

    private volatile long sessionNanos;
    private volatile GapLog gaps = new GapLog();
    private volatile Reported reported;

    private Future<?> maintenance = CompletableFuture.completedFuture(null);
    private long pointNanos;
    private long probeNanos;

    /**
     * The last state of the backup that the metadata leader reported.
     *
     * @param ends the end offsets in its newest restore point; empty unless this node has requested them
     * @param nanos when the state was requested, on the monotonic clock
     */
    private record Reported(BackupProgress progress, Map<PartitionId, Long> ends, long nanos) {}

    /**
     * Creates the backup. {@code clock} timestamps restore points, and {@code nanos} drives the schedule. Deadlines of
     * waits use the system clock.
     */
    ContinuousBackup(
            BackupOptions options, ClusterOffsets offsets, LocalLogs logs, InstantSource clock, LongSupplier nanos) {
        this.options = options;
        this.clock = clock;
        this.nanos = nanos;
        this.expiry = new ExpirySchedule(options.retention(), nanos);
        this.probeNanos = nanos.getAsLong();
        this.reported = new Reported(BackupProgress.NONE, Map.of(), probeNanos);
        this.backend = offsets.backend();
        this.peers = offsets.peers();
        this.store = new MeteredStore(options.store());
        this.problems = new BackupProblems(options.url(), options.interval(), store::unanswered, nanos);
        this.uploader = new Uploader(logs, store, options);
        this.cluster = new LeadingCluster(offsets, uploader, options.bytesPerSecond(), closing);
        this.searches = new BackupSearches(options, backend, store, cluster, threads);
        this.flushes = new Flushes(backend, logs, wakeUp::release);
        this.encrypted = options.secret().get().isPresent();
    }

    void start() {
        owner.start();
    }

    private void run() {
        expiry.restart();
        try {
            while (closing.getCount() > 0) {
                if (wakeUp.tryAcquire(step(), TimeUnit.NANOSECONDS)) {
                    wakeUp.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs one iteration of the backup's thread, and returns the pause before the next one, in ns. */
    long step() {
        try {
            long pauseNanos = Math.min(TICK.toNanos(), cluster.leads() ? lead() : follow());
            if (problems.storing.failure().isPresent()) {
                // Storing works again, so a check that may have failed for the same reason is retried at once.
                problems.maintaining.retryNow();
            }
            problems.storing.succeeded();
            return pauseNanos;
        } catch (IOException | RuntimeException e) {
            problems.storingFailed(e, Duration.ofNanos(System.nanoTime() - store.failingSinceNanos()));
            if (flushes.isWanted()) {
                return FLUSH_BACKOFF.toNanos();
            }
            // Other nodes only poll the leader, which is cheap, and they must notice when they become the leader.
            long pauseNanos = cluster.leads() ? problems.storing.remaining().toNanos() : 0;
            return Math.min(
                    Math.max(pauseNanos, TICK.toNanos()), options.interval().toNanos());
        }
    }

    /**
     * Runs one iteration on the metadata leader. It stores a restore point if one is scheduled, requested or needed for
     * a repair. Otherwise it periodically checks that the session is still valid, and uploads records that fill whole
     * objects. Returns the time until the next scheduled restore point, in ns.
     */
    private long lead() throws IOException {
        var current = currentSession();
        try {
            write(current);
        } finally {
            // Maintenance also runs after a failure, because the store may be full until something expires.
            maintainIfDue(current);
        }
        return pointNanos - nanos.getAsLong();
    }

    private void write(BackupSession current) throws IOException {
        if (flushes.isWanted()) {
            // Records are about to be deleted, so reported damage has to be repaired while the logs still have them.
            current.probe();
            if (current.maintenance().isSuspect()) {
                maintainIfDue(current);
                awaitMaintenance(FIRST_CHECK_TIMEOUT);
            }
        }
        long nowNanos = nanos.getAsLong();
        if (nowNanos - pointNanos >= 0
                || flushes.isWanted()
                || current.maintenance().repairs().isPending()) {
            pointNanos = nowNanos;
            flushes.serve(current::storeRestorePoint);
            pointNanos = nowNanos + options.interval().toNanos();
        } else if (nowNanos - probeNanos >= 0) {
            current.probe();
            if (current.writer().isBusy()) {
                current.writer().storeFullObjects();
            }
            probeNanos = nowNanos + (current.writer().isBusy() ? TICK : PROBE_INTERVAL).toNanos();
        }
        if (flushes.takeDeletion() && pointNanos - nanos.getAsLong() > TICK.toNanos()) {
            // Only this node's memory records that the deleted topic was completely backed up. A new leader could
            // report its records as lost, so the next manifest is stored soon.
            pointNanos = nanos.getAsLong() + TICK.toNanos();
        }
    }

    private BackupSession currentSession() throws IOException {
        var secret = options.secret().get();
        var keyId = FullCopy.keyId(secret);
        var current = session;
        if (current != null && !current.isEnded() && current.copy().keyId().equals(keyId)) {
            return current;
        }
        if (current != null) {
            // The session has ended or the encryption key was replaced. Its restore points may no longer be usable, so
            // they are not reported.
            reported = new Reported(BackupProgress.NONE, Map.of(), nanos.getAsLong());
            session = null;
        }
        var opened = new BackupSession(
                cluster,
                new BackupSession.Settings(
                        store,
                        secret,
                        options.interval(),
                        options.retention(),
                        options.origin(),
                        threads,
                        clock,
                        nanos,
                        new SecureRandom(),
                        gaps,
                        expiry));
        sessionNanos = nanos.getAsLong();
        pointNanos = sessionNanos;
        problems.maintaining.retryNow();
        maintainIfDue(opened);
        awaitMaintenance(flushes.isWanted() ? Duration.ZERO : FIRST_CHECK_TIMEOUT);
        session = opened;
        return opened;
    }

    /** Waits until no check is running, for at most {@code timeout}. */
    void awaitMaintenance(Duration timeout) {
        try {
            BackupPeers.await(maintenance, System.nanoTime() + timeout.toNanos());
        } catch (IOException e) {
            // Checking a large backup takes longer. The check continues while the next restore points are stored.
        }
    }

    private void maintainIfDue(BackupSession current) {
        if (maintenance.isDone()
                && problems.maintaining.isDue()
                && !current.isEnded()
                && current.maintenance().isDue()) {
            maintenance = checks.submit(() -> {
                problems.maintaining.run(current.maintenance()::run);
                problems.maintaining.delayAtLeast(Collections.min(List.of(options.interval(), MAINTENANCE_BACKOFF)));
            });
        }
    }

    /**
     * Runs one iteration on a node that is not the metadata leader: polls the leader if that is due, and checks this
     * node's access to the store. Returns the time until the next poll, in ns.
     */
    private long follow() throws IOException {
        var led = session;
        if (led != null) {
            reported = new Reported(progress(), Map.of(), nanos.getAsLong());
            session = null;
            gaps = new GapLog();
        }
        problems.maintaining.succeeded();
        expiry.restart();
        flushes.refuse();
        long nowNanos = nanos.getAsLong();
        if (nowNanos - probeNanos >= 0) {
            int leader = peers.metadataLeader();
            BackupRequest.Progress reply;
            try {
                var request =
                        new BackupRequest.ReadProgress(true, options.retention().toMillis());
                reply = BackupPeers.await(
                        peers.call(leader, request, BackupRequest.Progress.class),
                        System.nanoTime() + PROBE_INTERVAL.toNanos());
            } catch (IOException e) {
                throw new IOException(
                        "node " + leader + " leads the metadata, but reports no backup: does it have backup.url?", e);
            }
            var ends = reply.ends().stream()
                    .collect(Collectors.toMap(BackupRequest.End::partition, BackupRequest.End::offset));
            reported = new Reported(reply.progress(), ends, nowNanos);

            if (reply.copy() != null) {
                uploader.check(reply.copy(), reply.progress().writer());
            }
            if (reply.retentionMs() != options.retention().toMillis()) {
                throw new IOException(
                        "backup.retention differs from that of node " + leader + ": all nodes need the same");
            }
            probeNanos = nowNanos + Math.min(options.interval().toNanos(), PROBE_INTERVAL.toNanos());
        }
        return probeNanos - nanos.getAsLong();
    }

    /** Answers the metadata leader's request to store records. */
    CompletableFuture<Upload.Result> store(BackupRequest.Store request) {
        return uploader.store(request);
    }

    BackupSearches searches() {
        return searches;
    }

    /** Answers another node's request for the state of the backup. */
    BackupRequest.Progress report(BackupRequest.ReadProgress request) {
        if (request.retentionMs() > options.retention().toMillis()) {
            expiry.postpone();
        }
        var current = session;
        if (current == null || current.isEnded()) {
            return new BackupRequest.Progress(
                    progress(), null, List.of(), options.retention().toMillis());
        }
        var ends = current.newest().filter(_ -> request.ends()).stream()
                .flatMap(point ->
                        point.partitions().keySet().stream().map(id -> new BackupRequest.End(id, point.stableEnd(id))))
                .toList();
        return new BackupRequest.Progress(
                current.progress(backend.nodeId()),
                current.copy(),
                ends,
                options.retention().toMillis());
    }

    /** Handles a request for a restore point. Blocks for at most the request's {@code waitMs}. */
    BackupRequest.Flushed flush(BackupRequest.Flush request) throws IOException {
        if (!cluster.leads()) {
            throw new IOException("the node does not lead the metadata");
        }
        // The request fails immediately if the store has already been failing for longer than the caller would wait.
        return flushes.flush(
                request,
                () -> Optional.ofNullable(session).flatMap(BackupSession::newest),
                gaps,
                problems.storingFailure(Duration.ofMillis(request.waitMs())));
    }

    /** Returns the {@link RestorePoint#stableEnd} of a partition in the newest restore point; 0 if it is unknown. */
    long storedEnd(PartitionId partition) {
        var current = session;
        return current == null
                ? reported.ends.getOrDefault(partition, 0L)
                : current.newest().map(point -> point.stableEnd(partition)).orElse(0L);
    }

    private BackupProgress progress() {
        var current = session;
        var last = reported;
        return current != null
                ? current.progress(backend.nodeId())
                : last.progress.after(TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - last.nanos));
    }

    /** The state of the backup. Unlike {@link #problem}, it shows a failure at once. */
    BackupMetrics metrics() {
        var totals = store.totals();
        var progress = progress();
        return new BackupMetrics(
                options.url(),
                encrypted,
                progress.restorePointMs(),
                progress.pendingBytes(),
                totals.bytes(),
                totals.bytesPerSecond(),
                totals.requests(),
                totals.errors(),
                problem(Duration.ZERO).orElse(null),
                progress);
    }

    /**
     * Returns the problem that the health report shows: a persistent failure, an unresponsive store, a damaged backup,
     * a clone of the cluster that writes to the same backup, or a backup that lags. Empty if there is none.
     */
    Optional<String> problem() {
        return problem(problems.tolerance());
    }

    private Optional<String> problem(Duration tolerance) {
        var current = Optional.ofNullable(session);
        return problems.failure(tolerance)
                .or(() -> current.flatMap(BackupSession::problem))
                .or(() -> current.flatMap(
                        _ -> problems.lag(progress().ageMs(), Duration.ofNanos(nanos.getAsLong() - sessionNanos))));
    }

    /** Stops within a few seconds, also if it was never started. */
    @Override
    public void close() {
        closing.countDown();
        wakeUp.release();
        try {
            // The thread is not interrupted, because that would close file channels that other threads read.
            var _ = owner.isAlive() && owner.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        flushes.refuse();
        uploader.close();
        threads.shutdown();
        checks.shutdown();
        searches.close();
        store.close();
    }
}
