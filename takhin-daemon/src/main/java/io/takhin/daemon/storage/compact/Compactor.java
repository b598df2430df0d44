package io.takhin.daemon.storage.compact;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.recover.OffsetCheckpoint;
import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogCleaningAbortedException;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts logs with a matching cleanup.policy, one at a time, the dirtiest first, with Kafka's {@link Cleaner}.
 * Kafka's {@code LogCleaner} stores its progress by topic name, so a new topic would inherit it from a deleted one of
 * the same name; this class stores it by topic id. The key table is allocated only while compacted topics exist.
 */
public final class Compactor {

    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    private static final int IO_BUFFER_BYTES = 512 << 10;

    /** The logs that are open. */
    private final Collection<KafkaPartitionLog> logs;

    /** Whether a partition has a log, which may be closed. */
    private final Predicate<PartitionId> exists;

    private final OffsetCheckpoint file;
    private final StorageOptions options;
    private final Time time;
    private final Map<PartitionId, Long> cleanedUpTo = new ConcurrentHashMap<>();

    /** The contents of the file. Guarded by {@code this}. */
    private Map<PartitionId, Long> saved = Map.of();

    private final OversizedBatches oversized;

    /** For each log that is not cleaned until the next start, or not completely, the reason. */
    private final Map<PartitionId, String> problems = new ConcurrentHashMap<>();

    /** Logs of {@link #problems} that are not cleaned at all. */
    private final Set<PartitionId> failed = ConcurrentHashMap.newKeySet();

    private volatile boolean stopping;
    private @Nullable KafkaPartitionLog cleaning;
    private @Nullable Cleaner cleaner;

    public Compactor(
            Collection<KafkaPartitionLog> logs, Predicate<PartitionId> exists, StorageOptions options, Time time) {
        this.logs = logs;
        this.exists = exists;
        this.file = new OffsetCheckpoint(options.directory().resolve("cleaned-offsets"));
        this.options = options;
        this.time = time;
        this.oversized = new OversizedBatches(options.decompressedBytesMax());
    }

    /** Reads the progress of the last run. */
    public synchronized void open() throws IOException {
        try {
            saved = file.read();
            cleanedUpTo.putAll(saved);
        } catch (CorruptLogException e) {
            LOG.atWarn()
                    .setCause(e)
                    .log("The progress of compaction can't be read: logs are compacted from their start");
        }
    }

    /** Aborts the running compaction at its next batch and prevents new ones. */
    public void stop() {
        stopping = true;
    }

    /** Cleans all logs that are due. Only one thread may call. */
    public void run() {
        if (logs.stream().noneMatch(log -> log.unified().config().compact)) {
            cleaner = null;
            return;
        }
        for (var next = dirtiest(); next.isPresent() && !stopping; next = dirtiest()) {
            var _ = exclusively(next.get().log(), this::clean);
        }
    }

    /** For each log that is not compacted, or not completely, the reason. */
    public Map<PartitionId, String> problems() {
        return Map.copyOf(problems);
    }

    /** The offset at which the last compaction of a log ended; -1 if there was none. */
    public long cleanedUpTo(PartitionId partition) {
        return cleanedUpTo.getOrDefault(partition, -1L);
    }

    private record Candidate(KafkaPartitionLog log, LogToClean plan, Set<Long> excluded) {}

    private Optional<Candidate> dirtiest() {
        return logs.stream()
                .filter(log -> log.unified().config().compact && !failed.contains(log.id()) && !stopping)
                .flatMap(log -> exclusively(log, this::plan).stream())
                .max(Comparator.comparing(Candidate::plan));
    }

    /** A step of a compaction. Returns the part of the log to clean; empty if no cleaning is due. */
    @FunctionalInterface
    private interface Step {
        Optional<Candidate> run(KafkaPartitionLog log) throws IOException, GeneralSecurityException;
    }

    /** Runs a step while nothing else removes or rewrites segments. Returns empty if it was skipped or has failed. */
    private Optional<Candidate> exclusively(KafkaPartitionLog log, Step step) {
        if (!log.changes().maintenance().tryLock()) {
            return Optional.empty();
        }
        cleaning = log;
        try {
            abortIfNeeded();
            return step.run(log);
        } catch (LogCleaningAbortedException e) {
            LOG.atDebug()
                    .addKeyValue("directory", log.unified().dir())
                    .log("A compaction was aborted in favour of another change of the log");
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            failed(log, e);
        } finally {
            cleaning = null;
            log.changes().maintenance().unlock();
        }
        return Optional.empty();
    }

    private Optional<Candidate> plan(KafkaPartitionLog log) throws IOException {
        // Cleaning rewrites batches with new checksums: damaged ones must not become valid.
        log.verifier().checkAll(this::abortIfNeeded);
        var excluded = oversized.segments(log, this::abortIfNeeded);
        report(log, excluded);
        long cleaned = cleanedUpTo.getOrDefault(log.id(), -1L);
        return CleaningPlan.of(log.unified(), cleaned, time.milliseconds())
                .map(plan -> new Candidate(log, plan, excluded));
    }

    private void report(KafkaPartitionLog log, NavigableSet<Long> excluded) {
        if (excluded.isEmpty()) {
            problems.remove(log.id());
            return;
        }
        var problem = log.unified().topicPartition() + " is not compacted in " + excluded.size()
                + " of its segments, first at offset " + excluded.first()
                + ": a batch there decompresses to more than limits.decompressedBatchBytes, "
                + options.decompressedBytesMax();
        if (!problem.equals(problems.put(log.id(), problem))) {
            LOG.atWarn().addKeyValue("directory", log.unified().dir()).log(problem);
        }
    }

    /** Compacts a log again whose compaction has failed, because its files are replaced. */
    public void retry(PartitionId partition) {
        failed.remove(partition);
        problems.remove(partition);
    }

    /** Excludes a log until the next start, so that it doesn't block the others. */
    private void failed(KafkaPartitionLog log, Exception e) {
        if (log.changes().isDeleted()) {
            return;
        }
        failed.add(log.id());
        problems.put(
                log.id(), log.unified().topicPartition() + " is not compacted until the next start: " + e.getMessage());
        LOG.atError()
                .addKeyValue("directory", log.unified().dir())
                .setCause(e)
                .log("Could not compact a log; it is skipped until the next start");
    }

    private Optional<Candidate> clean(KafkaPartitionLog log) throws IOException, GeneralSecurityException {
        // Again, because the log may have been truncated since it was chosen.
        var candidate = plan(log);
        if (candidate.isPresent()) {
            PartitionDirectory.markCompacted(log.unified().dir().toPath());
            log.verifier().allowGaps();
            var round =
                    new CleaningRound(cleaner(), log.unified(), candidate.get().excluded(), time.milliseconds());
            try (var _ = new CleanerBuffers(cleaner(), IO_BUFFER_BYTES, oversized.largestBytes(log.id()))) {
                cleanedUpTo.put(log.id(), round.run(candidate.get().plan()));
            }
            save();
        }
        return candidate;
    }

    private void abortIfNeeded() {
        var log = cleaning;
        if (stopping
                || log == null
                || log.changes().isDeleted()
                || log.changes().maintenance().hasQueuedThreads()) {
            throw new LogCleaningAbortedException();
        }
    }

    private Cleaner cleaner() throws NoSuchAlgorithmException {
        var existing = cleaner;
        if (existing == null) {
            existing = new Cleaner(
                    0,
                    new SkimpyOffsetMap(options.cleanerBufferBytes(), CleanerConfig.HASH_ALGORITHM),
                    IO_BUFFER_BYTES,
                    Integer.MAX_VALUE,
                    CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_LOAD_FACTOR,
                    new Throttler(Double.MAX_VALUE, TimeUnit.SECONDS.toMillis(1), "cleaner-io", "bytes", time),
                    time,
                    (TopicPartition _) -> abortIfNeeded());
            cleaner = existing;
        }
        return existing;
    }

    /**
     * Must be called before logs are truncated to these offsets: later records will be dirty. The lower progress is
     * durable on return. Otherwise the next start would take them for clean, and a deleted key could exist again.
     */
    public synchronized void truncate(Map<PartitionId, Long> offsets) throws IOException {
        var lowered = new HashMap<>(saved);
        offsets.forEach((partition, offset) -> {
            cleanedUpTo.computeIfPresent(partition, (_, cleaned) -> Math.min(cleaned, offset));
            lowered.computeIfPresent(partition, (_, cleaned) -> Math.min(cleaned, offset));
            oversized.truncated(partition);
        });
        write(lowered);
    }

    private void write(Map<PartitionId, Long> progress) throws IOException {
        if (!progress.equals(saved)) {
            file.write(progress);
            saved = progress;
        }
    }

    private synchronized void save() throws IOException {
        var present = new HashMap<PartitionId, Long>();
        cleanedUpTo.keySet().removeIf(exists.negate());
        // After a restart with a higher limit, the excluded segments will be cleaned. The tombstones after them must
        // still exist then, to delete their keys.
        cleanedUpTo.forEach((id, cleaned) -> present.put(id, Math.min(cleaned, oversized.first(id))));
        var ids = logs.stream().map(KafkaPartitionLog::id).collect(Collectors.toCollection(HashSet::new));
        ids.addAll(present.keySet());
        problems.keySet().retainAll(ids);
        failed.retainAll(ids);
        oversized.retain(ids);
        write(present);
    }
}
