package io.takhin.daemon.direct;

import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.ProducerExpiry;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Issues the commands that the leader of a data group would propose, and writes the {@link ProducerSnapshot}. All tasks
 * run on one thread, and each waits until the workers have applied its commands.
 */
final class DataMaintenance {

    /**
     * The interval between producer snapshots. After a crash, the batches written in about this time are read again.
     */
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(30);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final DirectSettings settings;
    private final DirectPorts ports;
    private final AppendWorkers workers;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("takhin-maintenance-0").factory());

    DataMaintenance(DirectSettings settings, DirectPorts ports, AppendWorkers workers) {
        this.settings = settings;
        this.ports = ports;
        this.workers = workers;
    }

    /** Writes a snapshot at once, because the old one may describe records that the logs no longer have. */
    void start() {
        workers.snapshots().write();
        every(CHECK_INTERVAL, "follow the metadata", this::followMetadata);
        every(
                ProducerMemory.CHECK_INTERVAL,
                "free memory of producers",
                () -> workers.memory().relief(ports.clock().millis()).forEach(workers::apply));
        every(settings.expiry().checkInterval(), "delete expired records", this::retain);
        every(settings.expiry().checkInterval(), "forget producers", this::forget);
        every(SNAPSHOT_INTERVAL, "take a snapshot", workers.snapshots()::write);
    }

    private void every(Duration interval, String name, Runnable task) {
        var retry = new Retry(name);
        var _ = thread.scheduleWithFixedDelay(
                () -> retry.runIfDue(task::run), interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void followMetadata() {
        // Read the images before the metadata, so that a topic that is in an image but not in the metadata has
        // certainly been deleted.
        var images = workers.images();
        var metadata = ports.store().image();
        if (images.stream().anyMatch(image -> image.featureLevel() < metadata.featureLevel())) {
            workers.apply(new DataCommand.RaiseFeatureLevel(metadata.featureLevel(), null));
        }
        images.stream()
                .flatMap(image -> image.topics().stream())
                .map(placed -> placed.topic().id())
                .filter(id -> metadata.topic(id).isEmpty())
                .distinct()
                .forEach(id -> workers.apply(new DataCommand.DropTopic(id, 0)));
    }

    private void retain() {
        var logs = ports.logs().partitions().stream().flatMap(id -> ports.logs().replica(id).stream());
        var expired = ports.retention().expired(logs, ports.clock().millis());
        if (expired.isPresent()) {
            workers.apply(expired.get());
            try {
                // Sync the start offsets, because there is no Raft log that would repeat the deletion after a crash.
                ports.logs().syncStartOffsets();
            } catch (IOException e) {
                throw new UncheckedIOException("can't write the start offsets of the logs", e);
            }
        }
    }

    private void forget() {
        long nowMs = ports.clock().millis();
        var expiry = settings.expiry().producers();
        workers.images().stream()
                .flatMap(image -> ProducerExpiry.expired(image, expiry, nowMs).stream())
                .findFirst()
                .ifPresent(workers::apply);
    }

    /** Waits for the running task, without an interrupt, which would close files. False after the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        thread.shutdown();
        return thread.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
