package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.backup.BackupKeys;
import io.takhin.common.backup.BackupProgress;
import io.takhin.common.model.PartitionId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Stores what this node leads, until it is closed. One thread decides what is due; a few others read and store a
 * partition at a time. A store that doesn't answer delays only the backup.
 */
public final class Backup implements AutoCloseable {

    private static final Duration PASS = Duration.ofSeconds(1);
    private static final int BACKOFFS_MAX = 5;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** Each has an object of 8 MiB in memory, and a copy of it if the backup is encrypted. */
    private static final int UPLOADS = Math.clamp(Runtime.getRuntime().maxMemory() / (64 << 20), 2, 4);

    /** How long the store may fail before the health says so: this, or some intervals if they are shorter. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int PATIENCE_INTERVALS = 3;

    private final String url;
    private final BackupContext context;
    private final BackupMeter meter = new BackupMeter();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService uploads = Executors.newFixedThreadPool(
            UPLOADS, Thread.ofPlatform().daemon().name("takhin-backup-", 1).factory());

    /** One for each upload, outside the heap: files are read and written without further copies. */
    private final Queue<ByteBuffer> buffers = new ArrayBlockingQueue<>(UPLOADS);

    private final Thread owner =
            Thread.ofPlatform().daemon().name("takhin-backup").unstarted(this::run);

    /** The partitions that this node leads. Replaced by the owner, never changed. */
    private volatile Map<PartitionId, PartitionBackup> led = Map.of();

    /** Everything that was committed before this time is stored, in ms since the epoch; 0 before the first copy. */
    private volatile long untilMs;

    private final MetadataBackup metadata;
    private final RetentionTask retention;
    private Future<Void> deletion = CompletableFuture.completedFuture(null);
    private long deletionNanos = System.nanoTime() - RetentionTask.INTERVAL.toNanos();
    private long publishedMs;

    private Backup(BackupOptions options, Backend backend, TopicConfigRules rules) {
        this.url = options.url();
        this.context = new BackupContext(
                backend,
                rules,
                backend.cluster().clusterId(),
                new MeteredStore(options.store(), meter, new BandwidthLimit(options.bytesPerSecond(), closing)),
                options.secret(),
                options.interval(),
                Clock.systemUTC());
        this.metadata = new MetadataBackup(context);
        this.retention = new RetentionTask(context, options.retention());
    }

    /** Starts the backup of an open backend. */
    public static Backup start(BackupOptions options, Backend backend, TopicConfigRules rules) {
        var backup = new Backup(options, backend, rules);
        backup.owner.start();
        return backup;
    }

    private void run() {
        try {
            int failures = 0;
            long nextNanos;
            do {
                nextNanos = System.nanoTime() + PASS.toNanos();
                try {
                    pass();
                    meter.works();
                    failures = 0;
                } catch (IOException | RuntimeException e) {
                    meter.fails(e);
                    failures = Math.min(failures + 1, BACKOFFS_MAX);
                    nextNanos = System.nanoTime() + (PASS.toNanos() << failures);
                }
            } while (!isClosedBefore(nextNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stores what is due. */
    private void pass() throws IOException, InterruptedException {
        long beganMs = context.clock().millis();
        follow();
        metadata.store();
        storeAll();
        deleteExpired();
        untilMs = Math.max(
                untilMs,
                led.values().stream().mapToLong(PartitionBackup::untilMs).min().orElse(beganMs));
        publish();
    }

    /**
     * Updates the partitions that this node leads. What another leader stored meanwhile is read from the store again.
     */
    private void follow() {
        var now = new HashMap<PartitionId, PartitionBackup>();
        for (var topic : context.log().metadata().topics()) {
            topic.partitions().forEach(id -> {
                if (context.log().leader(id) instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here()) {
                    var known = led.get(id);
                    now.put(
                            id,
                            known != null && known.epoch() == leader.epoch()
                                    ? known
                                    : new PartitionBackup(context, id, leader.epoch()));
                }
            });
        }
        led = now;
    }

    /**
     * Stores the records of partitions that are due until one fails, those first that were tried least recently. Their
     * starts are spread over the pass: partitions tend to be due together, and a burst would delay producers.
     */
    private void storeAll() throws IOException, InterruptedException {
        long nowNanos = System.nanoTime();
        var failed = new CountDownLatch(1);
        var due = led.values().stream()
                .filter(partition -> partition.isDue(nowNanos))
                .sorted(Comparator.comparingLong(partition -> partition.triedNanos() - nowNanos))
                .toList();
        var tasks = new ArrayList<Callable<Void>>();
        for (var partition : due) {
            long startNanos = nowNanos + PASS.toNanos() * tasks.size() / due.size();
            tasks.add(() -> {
                if (failed.getCount() > 0 && !isClosedBefore(startNanos)) {
                    try {
                        store(partition);
                    } catch (IOException | RuntimeException e) {
                        failed.countDown();
                        throw e;
                    }
                }
                return null;
            });
        }
        for (var done : uploads.invokeAll(tasks)) {
            await(done);
        }
    }

    /** Waits until a time by {@link System#nanoTime}, or until the backup is closed. */
    private boolean isClosedBefore(long nanos) throws InterruptedException {
        return closing.await(nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void store(PartitionBackup partition) throws IOException {
        var free = buffers.poll();
        var buffer = free == null ? ByteBuffer.allocateDirect(PartitionBackup.OBJECT_BYTES) : free;
        try {
            partition.store(buffer);
        } finally {
            buffers.add(buffer);
        }
    }

    /** Deletes what is too old, in the background, while this node leads the metadata. */
    private void deleteExpired() throws IOException, InterruptedException {
        if (deletion.isDone() && System.nanoTime() - deletionNanos >= RetentionTask.INTERVAL.toNanos()) {
            deletionNanos = System.nanoTime();
            await(deletion);
            deletion = context.leadsMetadata() ? uploads.submit(retention) : CompletableFuture.completedFuture(null);
        }
    }

    private static void await(Future<Void> task) throws IOException, InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** Stores until when everything is stored, about once in an interval. */
    private void publish() throws IOException {
        if (untilMs - publishedMs > context.interval().toMillis() / 2) {
            var key =
                    BackupKeys.node(context.clusterId(), context.log().cluster().nodeId());
            context.put(key, new BackupProgress(BackupProgress.VERSION, untilMs));
            publishedMs = untilMs;
        }
    }

    /** What was stored since the start. */
    public BackupMetrics metrics() {
        var failure = meter.failure();
        return new BackupMetrics(
                url,
                context.secret().isPresent(),
                untilMs,
                led.values().stream().mapToLong(PartitionBackup::pendingBytes).sum(),
                meter.bytes(),
                meter.bytesPerSecond(),
                meter.requests(),
                meter.errors(),
                failure == null ? null : failure.reason());
    }

    /** Why nothing was stored for a while; empty without a problem. */
    public Optional<String> problem() {
        var failure = meter.failure();
        long patienceNanos = Math.min(
                PATIENCE.toNanos(), PATIENCE_INTERVALS * context.interval().toNanos());
        return failure == null || System.nanoTime() - failure.sinceNanos() < patienceNanos
                ? Optional.empty()
                : Optional.of("the backup can't be stored: " + failure.reason()
                        + "; it continues by itself once the store works, see takhin backup status");
    }

    /** The offset before which the records of a partition are stored; 0 if this node does not know. */
    public long storedEnd(PartitionId partition) {
        var known = led.get(partition);
        return known == null ? 0 : known.storedEnd();
    }

    /** Stops within a few seconds. What is not stored yet is stored by the next leader, or after the next start. */
    @Override
    public void close() {
        closing.countDown();
        try {
            // Without an interrupt, which would close files that others read.
            var _ = owner.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        metadata.close();
        uploads.shutdown();
        context.store().close();
    }
}
