package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.compact.Compactor;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.LogScheduler;
import io.takhin.daemon.storage.recover.StoreCheckpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.LockUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodic maintenance of all logs: checkpoints, flushes by time, compaction, producer expiration. */
public final class LogMaintenance implements KafkaPartitionLog.Checkpoints {

    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

    /** Files and mappings of a segment are released after it was idle for one to two intervals. */
    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofMinutes(1);

    private static final Duration PRODUCER_CHECK_INTERVAL = Duration.ofSeconds(10);

    private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(10);

    /** For how long reads do not verify new records. */
    private static final Duration UNVERIFIED_MAX_AGE = Duration.ofMinutes(1);

    /** Retention can open a new segment of every log within seconds. */
    private static final Duration SCARCE_CHECK_INTERVAL = Duration.ofSeconds(5);

    /** With more producers than one for this much heap, the logs forget all that have no open transaction. */
    private static final int HEAP_BYTES_PER_PRODUCER = 16 << 10;

    private final Collection<KafkaPartitionLog> logs;
    private final RestingLogs resting;
    private final StoreCheckpoints files;
    private final LogFlusher flusher;
    private final Compactor compactor;

    private final Time time;
    private final Scrubber scrubber;
    private volatile ReplicaStore.DamageHandler repairs = (_, _) -> false;
    /** Damaged logs that are not repaired, with the next step. */
    private final Map<PartitionId, String> damages = new ConcurrentHashMap<>();

    /** Truncations take the read lock and checkpoints the write lock, so that neither sees the other half done. */
    private final ReentrantReadWriteLock truncating = new ReentrantReadWriteLock();

    LogMaintenance(
            Collection<KafkaPartitionLog> logs,
            RestingLogs resting,
            StoreCheckpoints files,
            LogFlusher flusher,
            Compactor compactor,
            Time time) {
        this.logs = logs;
        this.resting = resting;
        this.files = files;
        this.flusher = flusher;
        this.compactor = compactor;
        this.time = time;
        this.scrubber = new Scrubber(resting.logs(), this, time);
    }

    /** Schedules all tasks; compaction on a scheduler of its own, because it can take long. */
    void start(LogScheduler scheduler, LogScheduler cleaner, StorageOptions options) {
        scheduler.every(options.checkpointInterval(), "checkpoint", this::checkpointUnchecked);
        scheduler.every(PRODUCER_CHECK_INTERVAL, "expiration of producers", this::expireProducers);
        scheduler.every(IDLE_CHECK_INTERVAL, "release of idle segments", this::releaseIdle);
        scheduler.every(UNVERIFIED_MAX_AGE, "verification of new records", this::verifyNewRecords);
        scheduler.every(SCARCE_CHECK_INTERVAL, "release of segments while files are scarce", this::releaseIfScarce);
        scheduler.every(FILE_CHECK_INTERVAL, "search for deleted segments", this::findDeletedFiles);
        scheduler.every(IDLE_CHECK_INTERVAL, "closing of idle logs", resting::restIdle);
        cleaner.every(options.cleanerInterval(), "compaction", this::compact);
        if (options.scrubBytesPerSecond() > 0) {
            scheduler.every(Duration.ofSeconds(1), "verification", () -> scrubber.run(options.scrubBytesPerSecond()));
        }
    }

    private void checkpointUnchecked() {
        try {
            flushByTime();
            checkpoint();
        } catch (IOException e) {
            throw new UncheckedIOException("can't write the checkpoints of the logs", e);
        }
    }

    /** Applies the topic config flush.ms. Without it the operating system decides when to write, as in Kafka. */
    private void flushByTime() {
        for (var log : logs) {
            var unified = log.unified();
            if (unified.recoveryPoint() < unified.logEndOffset()
                    && time.milliseconds() - unified.lastFlushTime() >= unified.config().flushMs) {
                try {
                    log.flush();
                } catch (IOException e) {
                    LOG.atError()
                            .addKeyValue("directory", unified.dir())
                            .setCause(e)
                            .log("Could not flush a log");
                }
            }
        }
    }

    @Override
    public void truncate(PartitionId partition, long offset, Runnable truncation) throws IOException {
        LockUtils.inReadLock(truncating, () -> {
            files.lowerRecoveryPoint(partition, offset);
            compactor.truncate(Map.of(partition, offset));
            truncation.run();
        });
    }

    /**
     * Writes recovery points after a flush, so that the next start can rely on it. Without them it reads the logs
     * again.
     */
    void flushed() {
        try {
            checkpoint();
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Can't write the recovery points of the logs");
        }
    }

    /** Sets the handler of damaged logs. */
    void onDamage(ReplicaStore.DamageHandler handler) {
        repairs = handler;
    }

    @Override
    public void damaged(PartitionId partition, IOException damage) {
        damaged(
                partition,
                damage,
                "stop the daemon and restore the file from a backup, or trim the topic past the damage");
    }

    private void damaged(PartitionId partition, IOException damage, String remedy) {
        if (!repairs.repairs(partition, damage)) {
            damages.put(partition, damage.getMessage() + ". No other node has a copy: " + remedy);
        }
    }

    /** Called when a log was verified without finding damage, or is opened again. */
    void verified(PartitionId partition) {
        damages.remove(partition);
    }

    /** The damaged logs that can't be repaired automatically, each with the next step for users. */
    Map<PartitionId, String> damages() {
        return Map.copyOf(damages);
    }

    /**
     * Reports logs whose first or active segment was deleted. Reads and appends still succeed while the file is open,
     * and after a restart a missing first segment would look like retention.
     */
    void findDeletedFiles() {
        resting.inspectSome();
        forEachIdle(log -> Stream.of(
                        log.unified().logSegments().getFirst(), log.unified().activeSegment())
                .map(segment -> segment.log().file().toPath())
                .filter(file -> log.endOffset() > log.startOffset()
                        && Files.notExists(file)
                        && !log.changes().isDeleted())
                .findFirst()
                .ifPresent(file -> damaged(
                        log.id(),
                        new IOException(file + " was deleted while the node was running"),
                        "save the topic with takhin backup create before the daemon stops and closes the file")));
    }

    /** Verifies this many bytes of the logs again. */
    void scrub(long bytes) {
        scrubber.run(bytes);
    }

    /** Writes recovery points and start offsets. */
    void checkpoint() throws IOException {
        LockUtils.inWriteLock(truncating, this::checkpointLocked);
    }

    private void checkpointLocked() throws IOException {
        var recoveryPoints = new HashMap<PartitionId, Long>();
        var startOffsets = new HashMap<PartitionId, Long>();
        for (var log : logs) {
            var unified = log.unified();
            recoveryPoints.put(log.id(), unified.recoveryPoint());
            // Otherwise the name of the first segment has the start offset.
            long start = unified.logStartOffset();
            startOffsets.put(
                    log.id(),
                    start > 0 && start > unified.logSegments().getFirst().baseOffset() ? start : 0);
        }
        flusher.syncEpochs(logs);
        // A recovery point says that the log exists.
        resting.syncDirectories();
        files.update(recoveryPoints, startOffsets, resting::needsOffsets);
    }

    /** Closes files and unmaps indexes of segments that were not used since the last call. */
    void releaseIdle() {
        forEachIdle(log -> {
            try {
                log.releaseIdle();
            } catch (IOException | KafkaStorageException e) {
                LOG.atWarn()
                        .addKeyValue("directory", log.unified().dir())
                        .setCause(e)
                        .log("Could not close idle files");
            }
        });
    }

    private void releaseIfScarce() {
        if (ProcessLimits.filesAreScarce()) {
            releaseAll();
        }
    }

    /** Closes files and unmaps indexes of all segments that are not in use at this moment. Flushes the logs first. */
    void releaseAll() {
        flusher.flushAll(logs.stream().filter(KafkaPartitionLog::unflushed).toList())
                .forEach((partition, failure) -> LOG.atError()
                        .addKeyValue("partition", partition)
                        .setCause(failure)
                        .log("Could not flush a log"));
        releaseIdle();
        releaseIdle();
    }

    /** Compacts all logs that are due. */
    void compact() {
        compactor.run();
    }

    /** Removes idle producers without an open transaction. */
    void expireProducers() {
        long count = logs.stream()
                .mapToLong(log -> log.unified().producerStateManager().producerIdCount())
                .sum();
        // Idle time is counted from the timestamps of records, which may be in the future.
        boolean tooMany = count > Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PRODUCER;
        logs.forEach(
                tooMany ? KafkaPartitionLog::forgetIdleProducers : log -> log.expireProducers(time.milliseconds()));
    }

    /** Makes reads verify also the records that were appended until now. */
    void verifyNewRecords() {
        logs.forEach(log -> log.verifier().expire());
    }

    /** Skips logs that are being compacted or truncated until the next run. */
    private void forEachIdle(Consumer<KafkaPartitionLog> task) {
        for (var log : logs) {
            if (log.changes().maintenance().tryLock()) {
                try {
                    task.accept(log);
                } finally {
                    log.changes().maintenance().unlock();
                }
            }
        }
    }
}
