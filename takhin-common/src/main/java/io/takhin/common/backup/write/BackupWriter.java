package io.takhin.common.backup.write;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.backup.Tasks;
import io.takhin.common.model.PartitionId;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes restore points into one full copy, under one writer id. Used by one thread, except where noted.
 *
 * <p>A restore point is made in three steps. The cluster makes a {@link Cut}. Each {@link PartitionCopy} uploads its
 * records up to the end offset in the cut. Then a manifest is stored that lists the offsets and the objects. The
 * manifest is stored last, so it never refers to an object that was not stored, and an interruption at any time leaves
 * only unreferenced objects.
 *
 * <p>Records can be deleted or compacted between the cut and the time at which they are read. The writer then makes a
 * new cut. It keeps what it has uploaded, so it usually needs only the records that were appended meanwhile. When a
 * restore point takes long, for instance during the initial copy, the writer periodically stores a manifest that is
 * marked as incomplete. That is not a restore point, but it lets the next writer resume the copy.
 */
public final class BackupWriter {

    private static final int CUTS_MAX = 10;

    /**
     * If a partition is unavailable, {@link #storeRestorePoint} fails once it has made this many cuts. One retry is
     * needed because the topic may just have been deleted after the first cut.
     */
    private static final int UNREADABLE_CUTS_MAX = 2;

    /** The maximum number of partitions in one round of uploads. Progress can only be stored between two rounds. */
    private static final int PARTITIONS_IN_TURN = 64;

    /**
     * Storing a manifest takes time for each partition. Between two incomplete manifests, copying continues for at
     * least this multiple of the time that the last one took.
     */
    private static final int COPYING_PER_MANIFEST = 20;

    private static final long MANIFEST_NANOS_MAX = Duration.ofSeconds(5).toNanos();
    private static final int OBJECTS_IN_TURN = 2;
    private static final int PROBLEMS_LISTED = 20;

    private final Options options;
    private final Context context;
    private final ManifestChain chain;
    private final GapLog gaps;
    private final Map<PartitionId, PartitionCopy> copies = new LinkedHashMap<>();
    private volatile @Nullable RestorePoint newest;
    private volatile long pendingBytes;
    private @Nullable Timed cut;
    private OptionalLong renewedMs = OptionalLong.empty();
    private long manifestNanos;
    private long manifestDurationNanos;
    private boolean progressed;
    private boolean busy;

    /**
     * The configuration and the collaborators of a writer.
     *
     * @param threads copies partitions in parallel
     * @param progressInterval the time since the last manifest after which an incomplete manifest is stored
     * @param chainAgeMax the maximum time from a full manifest to the last delta that depends on it
     * @param renewal how often compacted partitions are uploaded again
     * @param nanos a monotonic clock
     * @param gaps finds the records that were deleted before a restore point contained them
     * @param beforeManifest called before each manifest is stored; it throws to prevent that
     */
    public record Options(
            Executor threads,
            Duration progressInterval,
            Duration chainAgeMax,
            Duration renewal,
            InstantSource clock,
            LongSupplier nanos,
            GapLog gaps,
            Precondition beforeManifest) {}

    /** The store works, but the cluster can't provide all records of a cut now. */
    public static final class UnavailableException extends IOException {

        private static final long serialVersionUID = 1L;

        UnavailableException(String message) {
            super(message);
        }
    }

    /** A check that may read the store. */
    @FunctionalInterface
    public interface Precondition {
        /** Throws if the writer must not continue. */
        void check() throws IOException;
    }

    /** The collaborators that all {@link PartitionCopy} instances of a writer share. */
    record Context(BackupStore store, String writer, ClusterSource source, Folding folding, GapLog gaps) {}

    /** A cut with the times at which it began and was complete, in ms since the epoch. */
    private record Timed(Cut cut, long startedMs, long timeMs) {}

    /**
     * Creates a writer. Callers must have stored its {@code WriterMarker} already.
     *
     * @param progress the newest manifest in the full copy, complete or not. Its objects are reused for each partition
     *     whose log continues the stored records
     * @param newest the newest restore point in the full copy
     */
    public BackupWriter(
            BackupStore store,
            String id,
            ClusterSource source,
            Optional<RestorePoint> progress,
            Optional<RestorePoint> newest,
            Options options) {
        this.options = options;
        this.gaps = options.gaps;
        this.context = new Context(store, id, source, new Folding(store, id), options.gaps);
        this.chain = new ManifestChain(store, id, options.chainAgeMax);
        this.newest = newest.orElse(null);
        this.manifestNanos = options.nanos.getAsLong();
        progress.ifPresent(point -> point.metadata().topics().stream()
                .flatMap(RestorePoint::partitionsOf)
                .forEach(partition -> copies.put(partition, new PartitionCopy(partition, point.partition(partition)))));
    }

    /** The newest restore point. Thread-safe. */
    public Optional<RestorePoint> newest() {
        return Optional.ofNullable(newest);
    }

    /** The estimated size of the records that the current cut still needs, in bytes. Thread-safe. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /**
     * Whether a partition has had enough pending records to fill an object since {@link #storeRestorePoint} was last
     * called. If so, {@link #storeFullObjects} is worthwhile.
     */
    public boolean isBusy() {
        return busy;
    }

    /** Makes the next restore point upload a partition again from its start, instead of reusing its stored objects. */
    public void copyAgain(PartitionId partition) {
        copies.remove(partition);
    }

    /** Makes the next manifest a full one instead of a delta, so that it does not depend on earlier manifests. */
    public void restartChain() {
        chain.restart();
    }

    /** Whether the store was found to have lost a manifest of this writer since the last call. */
    public boolean takeLoss() {
        return chain.takeLoss();
    }

    /**
     * Stores a restore point that has every record that was acknowledged before the call.
     *
     * @param reason why an unscheduled restore point was requested; empty for a scheduled one
     * @throws IOException if the store fails or a partition is unavailable. The next call resumes the work
     */
    public RestorePoint storeRestorePoint(String reason) throws IOException {
        busy = false;
        for (int cuts = 1; ; cuts++) {
            var current = nextCut();
            // A caller is waiting for a restore point with a reason, so optional uploads are skipped for it.
            if (cuts == 1 && reason.isEmpty()) {
                renewCompacted(current);
                // At most one outgrown partition is uploaded again per restore point, because that delays it.
                copies.values().stream()
                        .filter(PartitionCopy::isOutgrown)
                        .findFirst()
                        .ifPresent(PartitionCopy::restart);
            }
            copy(current, PartitionCopy::hasWork, !reason.isEmpty());
            var problems = problems(current.cut);
            if (problems.isEmpty()) {
                return commit(current, reason, problems);
            }
            boolean unreadable = !current.cut.problems().isEmpty()
                    || copies.values().stream().anyMatch(copy -> copy.problem().isPresent());
            if (cuts >= (unreadable ? UNREADABLE_CUTS_MAX : CUTS_MAX)) {
                storeProgressIfDue();
                throw new UnavailableException(
                        problems.getFirst() + (problems.size() > 1 ? ", and " + (problems.size() - 1) + " more" : ""));
            }
        }
    }

    /**
     * Stores the records that fill whole objects. Called between restore points, it spreads the load over the interval,
     * reads records while they are still in the page cache, and leaves little to do after the next cut.
     */
    public void storeFullObjects() throws IOException {
        copy(nextCut(), copy -> copy.hasWork() && copy.pendingBytes() >= Upload.OBJECT_BYTES, false);
    }

    /**
     * Uploads each compacted partition again once in every {@link Options#renewal}, so that values which compaction has
     * removed leave the backup as well. The partitions have different phases. Since the rule only compares the times of
     * two restore points, it survives a change of the writer.
     */
    private void renewCompacted(Timed current) {
        var last = newest;
        if (last == null) {
            return;
        }
        long periodMs = options.renewal.toMillis();
        for (var copy : copies.values()) {
            long phaseMs = Math.floorMod(copy.id().hashCode() * 1000L, periodMs);
            if (Math.floorDiv(renewedMs.orElse(last.key().timeMs()) + phaseMs, periodMs)
                            < Math.floorDiv(current.timeMs + phaseMs, periodMs)
                    && copy.mayHaveRemovedValues()) {
                copy.restart();
            }
        }
        renewedMs = OptionalLong.of(current.timeMs);
    }

    private Timed nextCut() throws IOException {
        long startedNanos = options.nanos.getAsLong();
        long startedMs = options.clock.millis();
        var made = context.source.cut();
        var timed = new Timed(made, startedMs, Math.max(startedMs, options.clock.millis()));
        var names = made.metadata().names();
        gaps.saw(names, startedNanos);
        // Drop the copies of partitions that no longer exist. A recovery of the metadata can also remove partitions
        // from a topic.
        copies.keySet()
                .retainAll(made.metadata().topics().stream()
                        .flatMap(RestorePoint::partitionsOf)
                        .collect(Collectors.toSet()));
        for (var extent : made.extents()) {
            var copy = copies.computeIfAbsent(extent.id(), id -> new PartitionCopy(id, StoredPartition.EMPTY));
            if (copy.stored().end() > extent.end()) {
                gaps.rolledBack(extent.id());
            }
            copy.setTarget(extent);
        }
        cut = timed;
        return timed;
    }

    /** Uploads the partitions round-robin, so that a large one does not starve the others. */
    private void copy(Timed current, Predicate<PartitionCopy> wanted, boolean awaited) throws IOException {
        var queue = current.cut.extents().stream()
                .map(extent -> Objects.requireNonNull(copies.get(extent.id())))
                .filter(wanted)
                .collect(Collectors.toCollection(ArrayDeque::new));
        busy |= queue.stream().anyMatch(copy -> copy.pendingBytes() >= Upload.OBJECT_BYTES);
        long left = pendingBytes(queue);
        while (!queue.isEmpty()) {
            pendingBytes = left;
            var turn = Stream.generate(queue::poll)
                    .limit(Math.min(PARTITIONS_IN_TURN, queue.size()))
                    .toList();
            progressed = true;
            left -= pendingBytes(turn);
            takeTurn(turn, wanted, awaited);
            var unfinished = turn.stream().filter(wanted).toList();
            left += pendingBytes(unfinished);
            queue.addAll(unfinished);
            if (!queue.isEmpty()) {
                storeProgressIfDue();
            }
        }
        pendingBytes = 0;
        for (var partition : context.source.replacedSince(current.cut)) {
            Optional.ofNullable(copies.get(partition)).ifPresent(PartitionCopy::replaced);
        }
    }

    private static long pendingBytes(Collection<PartitionCopy> of) {
        return of.stream().mapToLong(PartitionCopy::pendingBytes).sum();
    }

    /**
     * Runs one round of uploads in parallel. It waits for all tasks even if one fails, because each task has exclusive
     * use of its {@link PartitionCopy} until it completes.
     */
    private void takeTurn(List<PartitionCopy> turn, Predicate<PartitionCopy> wanted, boolean awaited)
            throws IOException {
        long sequence = chain.sequence();
        var failure = new AtomicReference<@Nullable Exception>();
        var tasks = turn.stream()
                .map(copy -> Tasks.start(options.threads, () -> {
                    try {
                        for (int i = 0; i < OBJECTS_IN_TURN && wanted.test(copy) && failure.get() == null; i++) {
                            copy.step(context, sequence, awaited);
                        }
                    } catch (IOException | RuntimeException e) {
                        failure.compareAndSet(null, e);
                    }
                    return copy;
                }))
                .toList();
        for (var task : tasks) {
            Tasks.result(task);
        }
        switch (failure.get()) {
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case null, default -> {}
        }
    }

    /** Returns the reasons why the stored records do not form a restore point at this cut; empty if they do. */
    private List<String> problems(Cut current) {
        var problems = new ArrayList<>(current.problems());
        var names = current.metadata().names();
        for (var extent : current.extents()) {
            var copy = Objects.requireNonNull(copies.get(extent.id()));
            var name = names.get(extent.topic()) + "-" + extent.partition();
            if (copy.problem().isPresent()) {
                problems.add(name + " can't be read: " + copy.problem().get());
            } else if (copy.stored().end() < extent.end()) {
                problems.add(
                        name + " is stored only up to offset " + copy.stored().end() + " of " + extent.end());
            } else if (copy.needsLaterCut() || copy.hasWork()) {
                problems.add(name + " was compacted, trimmed or moved while it was copied");
            }
        }
        return problems;
    }

    private void storeProgressIfDue() throws IOException {
        long startNanos = options.nanos.getAsLong();
        if (startNanos - manifestNanos
                >= Math.max(options.progressInterval.toNanos(), COPYING_PER_MANIFEST * manifestDurationNanos)) {
            storeProgress();
            // Cap the duration, so that a single stall of the store does not suspend incomplete manifests for hours.
            manifestDurationNanos = Math.min(options.nanos.getAsLong() - startNanos, MANIFEST_NANOS_MAX);
        }
    }

    /**
     * Stores an incomplete manifest, from which a later writer can resume. Does nothing if no upload was attempted
     * since the last manifest.
     */
    public void storeProgress() throws IOException {
        if (cut != null && progressed) {
            var problems = problems(cut.cut);
            commit(cut, "", problems.isEmpty() ? List.of("the copy was interrupted") : problems);
        }
    }

    private RestorePoint commit(Timed current, String reason, List<String> problems) throws IOException {
        options.beforeManifest.check();
        var made = current.cut;
        var partitions = new HashMap<PartitionId, StoredPartition>();
        copies.forEach((id, copy) -> partitions.put(id, copy.stored()));
        partitions.values().removeIf(StoredPartition.EMPTY::equals);
        var last = newest;
        boolean complete = problems.isEmpty();
        var known = complete
                ? gaps.until(made, current.timeMs, gaps.discarded(made, context.source))
                : last == null ? List.<Gap>of() : last.gaps();
        var unfinished = new ArrayList<>(problems.subList(0, Math.min(PROBLEMS_LISTED, problems.size())));
        if (problems.size() > PROBLEMS_LISTED) {
            unfinished.add((problems.size() - PROBLEMS_LISTED) + " more partitions are not complete");
        }
        var facts = new RestorePoint.Facts(
                current.startedMs,
                made.term(),
                made.nextProducerId(),
                reason,
                unfinished,
                gaps.last().map(ManifestKey::key).orElse(null),
                made.extents().stream()
                        .filter(extent -> extent.stable() < extent.end())
                        .map(extent -> new RestorePoint.Open(extent.topic(), extent.partition(), extent.stable()))
                        .toList());
        var point = chain.append(
                current.timeMs, complete, key -> new RestorePoint(key, facts, made.metadata(), partitions, known));
        manifestNanos = options.nanos.getAsLong();
        progressed = false;
        if (complete) {
            newest = point;
            gaps.recorded(point);
        }
        return point;
    }
}
