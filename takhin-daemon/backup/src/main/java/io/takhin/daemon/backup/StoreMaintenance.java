package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Maintains the full copy of one {@link BackupSession}: checks the store, has damage repaired, and deletes expired
 * restore points. One thread calls {@link #run}. The session's thread reports what it notices while it writes, and any
 * thread may read the state.
 *
 * <p>The backup is <em>suspect</em> from a sign of damage until the end of a check that began after it. Nothing expires
 * unless a check has just found the newest restore point intact, or has repaired it.
 */
final class StoreMaintenance {

    private static final int CHECK_INTERVALS_MIN = 10;
    private static final Duration CHECK_INTERVAL_MAX = Duration.ofHours(6);

    private final BackupSession.Cluster cluster;
    private final BackupSession.Settings settings;
    private final BackupStore store;
    private final Ancestry ancestry;
    private final Supplier<Optional<RestorePoint>> newest;
    private final Repairs repairs = new Repairs();
    private final long firstExpiryNanos;

    /**
     * Counts how often manifests were found lost. {@code lossesChecked} is the count at the start of the last completed
     * check.
     */
    private final AtomicLong losses = new AtomicLong();

    private volatile long lossesChecked;
    private volatile Reports reports = Reports.NONE;
    private volatile OtherTimelines others = OtherTimelines.NONE;
    private volatile long checkedMs;
    private volatile long checkNanos;

    /**
     * Creates an instance. {@code newest} supplies the newest restore point in the full copy, and must be thread-safe.
     * The first check is due at once.
     */
    StoreMaintenance(
            BackupSession.Cluster cluster,
            BackupSession.Settings settings,
            BackupStore store,
            Ancestry ancestry,
            Supplier<Optional<RestorePoint>> newest) {
        this.cluster = cluster;
        this.settings = settings;
        this.store = store;
        this.ancestry = ancestry;
        this.newest = newest;
        this.checkNanos = settings.nanos().getAsLong();
        this.firstExpiryNanos = checkNanos + ExpirySchedule.FIRST_DELAY.toNanos();
    }

    /** Lists the control objects of the full copy, and returns them. A report of damage makes the backup suspect. */
    Reports readReports() throws IOException {
        var listed = Reports.list(settings.store(), store.copy());
        reports = listed;
        return listed;
    }

    /**
     * Records that the store has lost a manifest. The store may have reverted to an earlier state, and lack the records
     * that the manifest named.
     */
    void manifestLost() {
        losses.incrementAndGet();
    }

    /** Whether a verification has reported damage, or a manifest was lost, and the store has not been checked since. */
    boolean isSuspect() {
        return !reports.damageReports().isEmpty() || losses.get() != lossesChecked;
    }

    /** Returns the damage that checks have found in the store and that is not repaired yet. */
    Repairs repairs() {
        return repairs;
    }

    /** Whether {@link #run} has something to do. */
    boolean isDue() {
        return newest.get().isPresent()
                && !repairs.isPending()
                && (settings.nanos().getAsLong() - checkNanos >= 0 || isSuspect());
    }

    /**
     * Checks that the store has the objects of the newest restore point, and repairs what is damaged. Then deletes
     * expired restore points, if expiry is due and no repair is pending. If this method throws, it remains due.
     *
     * <p>A check lists the objects of each partition. The next check therefore follows after one backup interval per
     * partition, which limits the requests that checks add to an idle backup. The pause is at least
     * {@link #CHECK_INTERVALS_MIN} intervals, and exactly that while a repair is pending or another cluster is writing
     * to the backup. It never exceeds {@link #CHECK_INTERVAL_MAX}. There is one more check when the first expiry of the
     * session is due.
     */
    void run() throws IOException {
        long lost = losses.get();
        var point = newest.get().orElseThrow();
        var reported = reports;
        var reader = settings.reader(Catalog.read(settings.store(), cluster.clusterId()));
        // This writer may have been deposed. Its successors must not be mistaken for another cluster.
        var own = new HashSet<>(ancestry.writers());
        own.addAll(cluster.writers());
        others = OtherTimelines.in(
                reader.catalog(),
                own,
                settings.clock().millis()
                        - settings.interval().multipliedBy(CHECK_INTERVALS_MIN).toMillis());
        new StoreCheck(cluster, repairs, settings.random()).run(reader, point, reported.damagedKeys(store));
        boolean beforeFirstExpiry = settings.nanos().getAsLong() - firstExpiryNanos < 0;
        if (!repairs.isPending()) {
            checkedMs = settings.clock().millis();
            if (settings.expiry().isDue()) {
                new Expiry(reader, reader.catalog().withoutShared(ancestry.writers(), own), store.copy())
                        .run(point.key(), settings.retention(), settings.interval());
                settings.expiry().done();
            }
        }
        lossesChecked = lost;
        reports = reports.withoutDamage();
        settings.store().delete(reported.handled(store.copy(), settings.clock().millis()));
        checkNanos = beforeFirstExpiry && !repairs.isPending()
                ? firstExpiryNanos
                : settings.nanos().getAsLong() + pause(point).toNanos();
    }

    private Duration pause(RestorePoint point) {
        long intervals = others.active().isPresent() || repairs.isPending()
                ? 0
                : point.partitions().size();
        return Collections.min(List.of(
                CHECK_INTERVAL_MAX, settings.interval().multipliedBy(Math.max(CHECK_INTERVALS_MIN, intervals))));
    }

    /** Why the newest restore point may not be restorable; empty if nothing suggests that. */
    Optional<String> damage() {
        return repairs.problem()
                .or(() -> Optional.of(
                                reports.damageReports().isEmpty()
                                        ? "the store has lost manifests, and is being checked"
                                        : "takhin backup verify has reported damage, which is being checked")
                        .filter(_ -> isSuspect()));
    }

    /** The timelines of other clusters that the last check has found. */
    OtherTimelines others() {
        return others;
    }

    /** When a check last found the newest restore point intact, in ms since the epoch; 0 if none has. */
    long checkedMs() {
        return checkedMs;
    }

    /** When a restore was last rehearsed, in ms since the epoch; 0 if it never was. */
    long rehearsedMs() {
        return reports.rehearsedMs(settings.clock().millis());
    }
}
