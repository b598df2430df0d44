package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.backup.BackupFormat;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.backup.write.BackupWriter;
import io.takhin.common.backup.write.ClusterSource;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The period in which one metadata leader writes the continuous backup under one writer id. A session ends when the
 * node loses leadership, the encryption key is replaced, the session's {@link WriterMarker} is lost from the store, or
 * another writer takes over or writes to the same {@link FullCopy}. It has no threads of its own. One thread calls
 * {@link #storeRestorePoint}, another may run its {@link StoreMaintenance}, and any thread may read its state.
 *
 * <p>A new session first commits its writer id to the cluster's metadata, which also holds the ids of recent writers.
 * The session continues the newest full copy that its {@link Ancestry} wrote with the current encryption key. It begins
 * a new full copy if there is none, or if a writer outside the ancestry has written to that copy.
 *
 * <p>A leader that has been deposed without knowing it may still store restore points. They are valid states of the
 * same cluster, and they can't overwrite those of its successor, because object names contain the writer id.
 */
final class BackupSession {

    private static final Logger LOG = LoggerFactory.getLogger(BackupSession.class);

    /**
     * If the newest restore point is this many backup intervals old, no other cluster can be writing to the store
     * either.
     */
    private static final int STALLED_INTERVALS = 3;

    private static final int GAPS_SHOWN = 10;

    private final Cluster cluster;
    private final Settings settings;
    private final BackupStore store;
    private final String id;
    private final Ancestry ancestry;
    private final BackupWriter writer;
    private final StoreMaintenance maintenance;
    private volatile boolean ended;

    /** The cluster, as its metadata leader sees it. */
    interface Cluster extends ClusterSource {

        String clusterId();

        /** See {@link WriterMarker#recoveryEpoch}. */
        int recoveryEpoch();

        /** Returns the ids of the recent writers in the metadata. Throws if this node is not the metadata leader. */
        Set<String> writers() throws IOException;

        /** Commits a new writer id to the metadata and removes the forgotten ones; returns the resulting ids. */
        Set<String> register(String writer, List<String> forgotten) throws IOException;

        /** Like {@link #upload}, but this node uploads the records itself instead of the partition's leader. */
        Upload.Result uploadHere(BackupStore store, Upload upload) throws IOException;
    }

    /**
     * The configuration and the collaborators of a session.
     *
     * @param threads runs requests to the store in parallel
     * @param nanos a monotonic clock
     * @param gaps tracks records that were deleted before they were backed up. It outlives the session, because topics
     *     can be deleted while no session can be opened
     */
    record Settings(
            ObjectStore store,
            Optional<BackupSecret> secret,
            Duration interval,
            Duration retention,
            String origin,
            Executor threads,
            InstantSource clock,
            LongSupplier nanos,
            RandomGenerator random,
            GapLog gaps,
            ExpirySchedule expiry) {

        BackupReader reader(Catalog catalog) {
            return new BackupReader(store, catalog, secret.stream().toList(), threads);
        }
    }

    /** Registers a new writer id in the metadata, selects the full copy to write to, and stores the writer's marker. */
    BackupSession(Cluster cluster, Settings settings) throws IOException {
        this.cluster = cluster;
        this.settings = settings;
        var catalog = Catalog.read(settings.store, cluster.clusterId());
        BackupFormat.requireWritable(catalog);
        var known = new TreeSet<>(cluster.writers());
        this.id = WriterMarker.idAfter(
                Stream.concat(known.stream(), catalog.writers().stream()).toList(), settings.random);
        var registered = cluster.register(id, Ancestry.forgotten(known, catalog));
        requireNewest(registered);
        int recoveryEpoch = cluster.recoveryEpoch();
        var own = catalog.withForgotten(registered, recoveryEpoch);
        this.ancestry = new Ancestry(catalog.ancestry(own));
        var start = ancestry.start(settings.reader(catalog), FullCopy.keyId(settings.secret), settings.gaps);
        if (settings.gaps
                .last()
                .filter(key -> catalog.isBefore(key.writer(), recoveryEpoch))
                .isPresent()) {
            settings.gaps.metadataRecovered();
        }
        var copy = start.progress()
                .map(point -> point.key().copy())
                .orElseGet(() -> new FullCopy(cluster.clusterId(), id, FullCopy.keyId(settings.secret)));
        this.store = new BackupStore(settings.store, copy, settings.secret);
        var earlier = own.stream().filter(other -> !other.equals(id)).sorted().toList();
        try {
            store.putMarker(new WriterMarker(BackupFormat.VERSION, id, earlier, settings.origin, true, recoveryEpoch));
            ancestry.supersede(settings.store, catalog);
        } catch (IOException e) {
            freeSpace(start.newest(), e);
            throw e;
        }
        if (start.progress().isEmpty()) {
            LOG.atInfo().addKeyValue("directory", copy.prefix()).log("the backup begins a full copy");
        }
        this.writer = new BackupWriter(
                store,
                id,
                cluster,
                start.progress(),
                start.newest(),
                new BackupWriter.Options(
                        settings.threads,
                        settings.interval.multipliedBy(2),
                        settings.retention.dividedBy(ExpirySchedule.EXPIRIES),
                        settings.retention,
                        settings.clock,
                        settings.nanos,
                        settings.gaps,
                        this::readReports));
        settings.expiry.restart();
        this.maintenance = new StoreMaintenance(cluster, settings, store, ancestry, writer::newest);
    }

    /**
     * Runs expiry although the marker could not be stored, because the store may be full. If this cluster is a clone,
     * the original can't notice it without the marker, and so can't protect their common past. Therefore nothing
     * expires while any cluster is still storing restore points.
     */
    private void freeSpace(Optional<RestorePoint> newest, IOException failure) {
        long stalledMs = settings.clock.millis()
                - settings.interval.multipliedBy(STALLED_INTERVALS).toMillis();
        if (settings.expiry.isDue()
                && newest.filter(point -> point.key().timeMs() < stalledMs).isPresent()) {
            try {
                new StoreMaintenance(cluster, settings, store, ancestry, () -> newest).run();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    /**
     * Ends the session unless its writer id is the highest one in the metadata. Expiry relies on ids sorting in the
     * order of their registration, which may not hold if two leaders choose their ids concurrently.
     */
    private void requireNewest(Set<String> writers) throws IOException {
        if (!writers.contains(id) || !Collections.max(writers).equals(id)) {
            throw end("another node has taken over the backup");
        }
    }

    private IOException end(String reason) {
        ended = true;
        return new IOException(reason);
    }

    /**
     * Ends the session and throws if its marker is missing or damaged in the store, or a newer writer has begun, in
     * this cluster or a clone.
     */
    void probe() throws IOException {
        requireMarker();
        if (Reports.hasDamage(store)) {
            maintenance.readReports();
        }
    }

    private void requireMarker() throws IOException {
        requireNewest(cluster.writers());
        try {
            store.marker(id);
        } catch (DamagedObjectException e) {
            throw end("the store has lost objects of the backup; they are stored again");
        }
        if (Reports.isSuperseded(store, id)) {
            // Further manifests of this writer would count as the clone's past, and be hidden by the clone's own
            // manifests.
            throw end("another cluster with the same id writes to the backup; a new timeline begins");
        }
    }

    private void readReports() throws IOException {
        requireMarker();
        if (!ancestry.writers().containsAll(maintenance.readReports().writers())) {
            throw end("another cluster with the same id writes to the backup; a new full copy begins");
        }
    }

    /** Whether the session can't continue, so that a new one has to be opened. */
    boolean isEnded() {
        return ended;
    }

    FullCopy copy() {
        return store.copy();
    }

    BackupWriter writer() {
        return writer;
    }

    StoreMaintenance maintenance() {
        return maintenance;
    }

    /** Stores a restore point that depends on nothing that is known to be damaged. */
    RestorePoint storeRestorePoint(String reason) throws IOException {
        var handled = maintenance.repairs().apply(writer);
        var point = writer.storeRestorePoint(reason);
        if (writer.takeLoss()) {
            maintenance.manifestLost();
        }
        maintenance.repairs().stored(handled);
        return point;
    }

    /** The newest restore point, unless it is known or suspected to be damaged. */
    Optional<RestorePoint> newest() {
        return ended || maintenance.damage().isPresent() ? Optional.empty() : writer.newest();
    }

    /** Returns a message for the health report if the backup is damaged, or if a clone of this cluster writes to it. */
    Optional<String> problem() {
        return maintenance.damage().or(() -> maintenance.others().problem(id));
    }

    /** The state of the backup, as far as this writer has observed it. */
    BackupProgress progress(int node) {
        long nowMs = settings.clock.millis();
        var point = newest();
        var gaps = writer.newest().stream()
                .flatMap(known -> known.gaps().stream())
                .filter(gap -> nowMs - gap.untilMs() < settings.retention.toMillis())
                .toList();
        return new BackupProgress(
                node,
                id,
                store.copy().keyId(),
                point.map(known -> known.key().timeMs()).orElse(0L),
                // The absolute value keeps a restore point with a future timestamp from counting as recent.
                point.map(known -> Math.abs(nowMs - known.facts().startedMs())).orElse(-1L),
                writer.pendingBytes(),
                maintenance.checkedMs(),
                maintenance.rehearsedMs(),
                maintenance.others().count(),
                gaps.subList(Math.max(0, gaps.size() - GAPS_SHOWN), gaps.size()));
    }
}
