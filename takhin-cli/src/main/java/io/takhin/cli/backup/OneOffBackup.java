package io.takhin.cli.backup;

import io.takhin.cli.console.StandardOutput;
import io.takhin.common.Pause;
import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupFormat;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.Damage;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.backup.write.BackupWriter;
import io.takhin.common.backup.write.ClusterSource;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * One run of {@code backup create} into a store. Used by one thread.
 *
 * <p>No cluster checks such a backup later. So a run verifies what it reuses of an earlier run, and after storing its
 * manifest it checks by listing that the store has every object that the manifest names. If an object is missing, it
 * deletes the manifest again and fails. An archive can't be read back while it is written, and has neither earlier runs
 * nor this check.
 */
final class OneOffBackup {

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration NEVER = Duration.ofDays(365);
    private static final Duration RETRY = Duration.ofMillis(250);

    /**
     * The maximum time of one attempt that counts towards the retry timeout. A longer attempt has spent most of its
     * time copying records.
     */
    private static final Duration ATTEMPT_COUNTED_MAX = Duration.ofSeconds(10);

    /** What the store may have before the run. */
    enum Mode {
        /** Nothing: it is a new archive. */
        ARCHIVE,
        /** No manifest of the cluster. */
        NEW,
        /** Earlier runs, which this one continues. */
        RESUME
    }

    /**
     * The cluster, and how its records are stored.
     *
     * @param retryTimeout how long to keep retrying without progress
     */
    record Settings(
            String clusterId,
            ClusterSource cluster,
            Optional<BackupSecret> secret,
            Executor threads,
            InstantSource clock,
            Duration retryTimeout) {}

    private final ObjectStore store;
    private final Settings settings;
    private final Mode mode;
    private final Catalog before;
    private final BackupWriter writer;

    /**
     * Reads what the store has, and stores the marker of a new writer.
     *
     * @throws TakhinException with CONFLICT if the store has a backup of the cluster that must not be continued
     */
    OneOffBackup(ObjectStore store, Settings settings, Mode mode) throws IOException {
        this.store = store;
        this.settings = settings;
        this.mode = mode;
        this.before = Catalog.read(store, settings.clusterId);
        BackupFormat.requireWritable(before);
        refuseContinuous(before);
        if (!before.manifests().isEmpty() && mode != Mode.RESUME) {
            throw TakhinException.of(ErrorCode.CONFLICT, "a backup of this cluster is stored there already")
                    .withHint("add to it with --resume, or choose another directory or prefix");
        }
        var reader = reader(before);
        var keyId = FullCopy.keyId(settings.secret);
        var progress = reader.newest(before.manifests(), _ -> true);
        if (progress.isPresent() && !progress.get().key().copy().keyId().equals(keyId)) {
            throw TakhinException.of(ErrorCode.CONFLICT, "the backup that is stored there is not encrypted");
        }
        var id = WriterMarker.idAfter(before.writers(), new SecureRandom());
        var copy = new BackupStore(
                store,
                progress.map(point -> point.key().copy()).orElse(new FullCopy(settings.clusterId, id, keyId)),
                settings.secret);
        copy.putMarker(new WriterMarker(
                BackupFormat.VERSION, id, List.copyOf(before.writers()), "takhin backup create", false));
        var options = new BackupWriter.Options(
                settings.threads,
                mode == Mode.ARCHIVE ? NEVER : PROGRESS_INTERVAL,
                Duration.ofDays(1),
                NEVER,
                settings.clock,
                System::nanoTime,
                gapsAfter(reader),
                () -> {});
        this.writer = new BackupWriter(copy, id, settings.cluster, progress, Optional.empty(), options);
        if (progress.isPresent()) {
            BackupCheck.damaged(reader, progress.get()).forEach(writer::copyAgain);
        }
    }

    /**
     * Throws if the store has the cluster's continuous backup, or may have it. Any intact marker in a full copy shows
     * whether that copy is continuous. So a damaged marker, which a run can leave in a full store, does not block later
     * runs.
     */
    private static void refuseContinuous(Catalog catalog) {
        for (var writers : catalog.copies().values()) {
            var marked = writers.stream().filter(catalog.markers()::containsKey).toList();
            if (marked.stream().anyMatch(catalog::isContinuous)) {
                throw occupied("the cluster's continuous backup is stored there");
            }
            if (marked.isEmpty() && !catalog.of(writers).isEmpty()) {
                throw occupied("the backup that is stored there has lost its markers, so it may be the continuous one");
            }
        }
    }

    private static TakhinException occupied(String message) {
        return TakhinException.of(ErrorCode.CONFLICT, message).withHint("choose another directory or prefix");
    }

    private BackupReader reader(Catalog catalog) {
        return new BackupReader(store, catalog, settings.secret.stream().toList(), settings.threads);
    }

    /**
     * Creates the gap log that links the new restore point to the previous one and records what was deleted between the
     * two.
     */
    private static GapLog gapsAfter(BackupReader reader) throws IOException {
        var gaps = new GapLog();
        var manifests = reader.catalog().manifests();
        var last = manifests.reversed().stream().filter(ManifestKey::complete).findFirst();
        if (last.isPresent()) {
            gaps.continueAfter(
                    last.get(), reader.newest(manifests, point -> point.key().complete()));
        }
        return gaps;
    }

    /**
     * Stores the restore point.
     *
     * @throws TakhinException with STORAGE if the store has lost a part of it, with CONFLICT if a later run has
     *     superseded this one
     */
    RestorePoint store() throws IOException {
        RestorePoint point;
        try {
            point = storeWithRetries();
        } catch (StandardOutput.FailedException e) {
            throw e;
        } catch (IOException | TakhinException e) {
            throw interrupted(e);
        }
        var failure = mode == Mode.ARCHIVE ? Optional.<TakhinException>empty() : check(point.key());
        if (failure.isPresent()) {
            try {
                store.delete(List.of(point.key().key()));
            } catch (IOException e) {
                failure.get().addSuppressed(e);
            }
            throw failure.get();
        }
        return point;
    }

    /**
     * Stores the restore point with retries, because moves, elections and deletions make partitions unavailable
     * briefly. Each attempt reuses the objects that are already stored.
     */
    private RestorePoint storeWithRetries() throws IOException {
        long leastPendingBytes = Long.MAX_VALUE;
        long waitedNanos = 0;
        while (true) {
            long startNanos = System.nanoTime();
            try {
                return writer.storeRestorePoint("");
            } catch (BackupWriter.UnavailableException | TakhinException e) {
                // Fewer pending bytes mean progress, which restarts the retry timeout. Zero does not count, because
                // nothing is pending before the first cut and between two cuts.
                if (writer.pendingBytes() > 0 && writer.pendingBytes() < leastPendingBytes) {
                    leastPendingBytes = writer.pendingBytes();
                    waitedNanos = 0;
                }
                waitedNanos +=
                        RETRY.toNanos() + Math.min(System.nanoTime() - startNanos, ATTEMPT_COUNTED_MAX.toNanos());
                boolean permanent = e instanceof TakhinException known
                        && (!known.error().retryable() || known.error().code() == ErrorCode.DEADLINE);
                if (permanent || waitedNanos > settings.retryTimeout.toNanos()) {
                    throw e;
                }
            }
            try {
                Pause.of(RETRY);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for a partition");
            }
        }
    }

    /**
     * Looks up a restore point as a restore would, and returns the error with which that restore would fail, if any.
     */
    private Optional<TakhinException> check(ManifestKey key) throws IOException {
        var reader = reader(Catalog.read(store, settings.clusterId));
        if (Reports.isSuperseded(reader.open(key.copy()), key.writer())) {
            return Optional.of(TakhinException.of(
                    ErrorCode.CONFLICT,
                    "this backup was replaced: a later takhin backup create has completed at the same destination"));
        }
        Optional<String> loss;
        try {
            var point = reader.read(key);
            loss = reader.missing(point, point.metadata().topics()).stream()
                    .findFirst()
                    .map(damage -> damage.text(point.metadata().names()));
        } catch (DamagedObjectException e) {
            loss = Optional.of(Causes.text(e));
        }
        return loss.map(text -> TakhinException.of(
                        ErrorCode.STORAGE, "the backup is incomplete, because the store has lost objects: " + text)
                .withHint("check the store, and continue with --resume"));
    }

    private TakhinException interrupted(Exception failure) {
        var error = failure instanceof TakhinException known
                ? known.error()
                : AdminError.of(
                        failure instanceof BackupWriter.UnavailableException ? ErrorCode.NO_LEADER : ErrorCode.STORAGE,
                        "the backup is incomplete: " + FileErrors.describe((IOException) failure));
        if (mode == Mode.ARCHIVE) {
            return new TakhinException(error, failure);
        }
        try {
            writer.storeProgress();
        } catch (IOException | TakhinException e) {
            failure.addSuppressed(e);
        }
        return new TakhinException(error.hint() == null ? error.withHint("continue with --resume") : error, failure);
    }

    /**
     * Deletes the objects of unfinished earlier runs that no manifest names. Callers must have stored the restore
     * point.
     *
     * <p>Such a run may still be running, so it is first marked as superseded, and the manifests are listed afterwards.
     * Every run checks for that mark after storing its last manifest. So either this method sees the other run's
     * manifest, or the other run fails.
     */
    void deleteLeftovers() throws IOException {
        for (var entry : before.copies().entrySet()) {
            var copy = entry.getKey();
            var unfinished = entry.getValue().stream()
                    .filter(id -> before.of(Set.of(id)).stream().noneMatch(ManifestKey::complete))
                    .toList();
            if (unfinished.isEmpty()) {
                continue;
            }
            for (var id : unfinished) {
                Reports.putSuperseded(store, copy, id);
            }
            var garbage = new HashSet<String>();
            store.list(copy.records(), object -> {
                if (unfinished.stream().anyMatch(id -> object.key().contains("/" + id + "/"))) {
                    garbage.add(object.key());
                }
            });
            if (!garbage.isEmpty() && removeReferencedKeys(copy, garbage)) {
                store.delete(List.copyOf(garbage));
            }
        }
    }

    /**
     * Removes from {@code keys} every object key that a manifest of the copy names. Returns false if a manifest or an
     * index could not be read, so that {@code keys} may still contain objects in use.
     */
    private boolean removeReferencedKeys(FullCopy copy, Set<String> keys) throws IOException {
        var reader = reader(Catalog.read(store, settings.clusterId));
        var unread = new LinkedHashSet<>(reader.catalog().manifests());
        unread.removeIf(key -> !key.copy().equals(copy));
        if (unread.isEmpty() || !reader.canRead(copy)) {
            return unread.isEmpty();
        }
        var opened = reader.open(copy);
        var seen = new HashSet<String>();
        var damaged = new ArrayList<Damage>();
        reader.forEach(List.copyOf(unread), point -> {
            unread.remove(point.key());
            for (var partition : point.partitions().entrySet()) {
                var id = partition.getKey();
                var unseen = partition.getValue().objects().stream()
                        .filter(object -> seen.add(opened.key(id, object)))
                        .toList();
                var expanded = opened.expand(
                        id, new StoredPartition(0, partition.getValue().end(), null, unseen));
                expanded.objects().forEach(object -> keys.remove(opened.key(id, object)));
                damaged.addAll(expanded.damaged());
            }
        });
        return unread.isEmpty() && damaged.isEmpty();
    }
}
