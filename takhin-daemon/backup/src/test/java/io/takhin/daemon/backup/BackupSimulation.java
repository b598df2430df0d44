package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real writer, check, expiry, verification and restore against a simulated cluster under load, with a store
 * that loses, truncates, damages, reorders, delays and refuses. Nodes are killed and deposed, their clocks differ,
 * topics are deleted, compacted and recovered, and keys are replaced. One seed decides everything.
 *
 * <p>Every listed restore point has to restore to exactly the state of its cut, or fail its verification; unless the
 * store has lost something, none may fail. Once the faults stop, the newest one is intact and the old ones expire.
 */
final class BackupSimulation {

    private static final List<BackupSecret> KEYS =
            List.of(BackupSecret.of("0f".repeat(32)), BackupSecret.of("1e".repeat(32)));

    private final Random random;
    private final SimulatedCluster cluster;
    private final SimulatedClients clients;
    private final FaultyStore store;
    private final boolean losesObjects;
    private final Set<ManifestKey> compared = new HashSet<>();
    private Optional<BackupSecret> secret = Optional.empty();
    private GapLog gaps = new GapLog();
    private @Nullable BackupSession session;
    private int restored;

    BackupSimulation(long seed, ObjectStore base, SimulatedCluster.Bug bug) {
        this.random = new Random(seed);
        this.cluster = new SimulatedCluster(random);
        this.clients = new SimulatedClients(cluster, random);
        this.store = new FaultyStore(base, random);
        this.losesObjects = seed % 3 != 0;
        cluster.bug = bug;
        cluster.batchesInObject = 2 + random.nextInt(30);
        cluster.meanwhile = clients::run;
        store.delay = () -> {
            cluster.elapsedMs += random.nextInt(100) == 0 ? 60_000 : 5;
            if (random.nextInt(4) == 0) {
                clients.run();
            }
        };
    }

    /** Runs for some intervals, and returns the number of restore points that were restored and compared. */
    int run(int intervals) throws IOException {
        for (int i = 1; i <= intervals; i++) {
            disturb();
            interval();
            if (i % 10 == 0) {
                compareAll();
            }
        }
        store.failures = 0;
        store.staleListings = false;
        cluster.unavailable.clear();
        // A new leader checks the store at once; that finds everything but damage that leaves the size alone.
        session = null;
        var result = Optional.<BackupCheck.Result>empty();
        for (int round = 0; round < 10 && !isCurrent(result); round++) {
            for (int i = 0; i < 3; i++) {
                interval();
            }
            result = Optional.of(compareAll());
            if (session != null && !result.get().problems().isEmpty()) {
                var keys = result.get().problems().stream()
                        .map(BackupCheck.Problem::key)
                        .toList();
                Reports.putDamage(new BackupStore(store, session.copy(), secret), keys);
            }
        }
        assertTrue(isCurrent(result), "the newest restore point is not intact after the faults have stopped");
        return restored;
    }

    private boolean isCurrent(Optional<BackupCheck.Result> result) {
        return session != null
                && session.newest()
                        .filter(point ->
                                result.isPresent() && result.get().intact().contains(point.key()))
                        .isPresent();
    }

    private void disturb() throws IOException {
        store.failures = random.nextInt(5) == 0 ? random.nextDouble() * (random.nextBoolean() ? 0.05 : 1) : 0;
        store.staleListings = random.nextInt(8) == 0;
        cluster.unavailable.clear();
        int choice = random.nextInt(100);
        if (choice < 12) {
            killLeader();
        } else if (choice < 15) {
            secret = Stream.concat(KEYS.stream(), Stream.of((BackupSecret) null))
                    .map(Optional::ofNullable)
                    .toList()
                    .get(random.nextInt(KEYS.size() + 1));
            session = null;
        } else if (choice < 20) {
            cluster.unavailable.add(cluster.id(SimulatedClients.PAIRS, 0));
        } else if (choice < 26) {
            cluster.elapsedMs += Duration.ofMinutes(random.nextInt(50)).toMillis();
        } else if (choice < 38 && losesObjects && !store.keys.isEmpty()) {
            damage(List.copyOf(store.keys).get(random.nextInt(store.keys.size())));
        }
    }

    /** The next leader has another clock. The old one may not know yet, and store one more restore point. */
    private void killLeader() {
        var deposed = session;
        session = null;
        gaps = new GapLog();
        cluster.clockSkewMs = random.nextLong(-120_000, 120_000);
        if (deposed != null && random.nextBoolean()) {
            interval();
            try {
                deposed.storeRestorePoint("");
            } catch (IOException e) {
                // It has noticed.
            }
        }
    }

    private void damage(String key) throws IOException {
        switch (random.nextInt(9)) {
            case 0, 1, 2 -> store.lose(List.of(key));
            case 3, 4 -> store.truncate(key);
            case 5, 6 -> store.flip(key);
            case 7 -> store.lose(store.keys(key.substring(0, key.lastIndexOf('/'))));
            default -> store.lose(store.keys(""));
        }
    }

    private void interval() {
        cluster.elapsedMs += SimulatedCluster.INTERVAL.toMillis() * (1 + random.nextInt(3));
        clients.run();
        try {
            if (session == null || session.isEnded()) {
                session = null;
                session = cluster.session(store, secret, gaps);
            }
            session.storeRestorePoint("");
            if (session.maintenance().isDue()) {
                session.maintenance().run();
            }
        } catch (IOException e) {
            // The node tries again.
        }
    }

    /** Verifies all restore points, and restores them. */
    private BackupCheck.Result compareAll() throws IOException {
        var reader = new BackupReader(store.store, Catalog.read(store.store, SimulatedCluster.ID), KEYS, Runnable::run);
        var timelines = reader.catalog().timelines();
        assertTrue(losesObjects || timelines.size() <= 1, "one cluster has several timelines");
        var points = reader.catalog().manifests().stream()
                .filter(ManifestKey::complete)
                .toList();
        var result = BackupCheck.run(reader, points, _ -> {});
        assertTrue(
                losesObjects || result.broken().isEmpty(), () -> "the backup has damaged itself: " + result.problems());
        for (var key : points) {
            boolean intact = result.intact().contains(key);
            // Objects never change, so a point that was compared only has to be read again now and then.
            if (!intact || compared.add(key) || random.nextInt(8) == 0) {
                var state = restore(reader, key);
                assertEquals(intact, state.isPresent(), "the verification and the restore disagree about " + key.key());
                state.ifPresent(known -> known.check(cluster, clients));
                restored += intact ? 1 : 0;
            }
        }
        return result;
    }

    private static Optional<RestoredState> restore(BackupReader reader, ManifestKey key) throws IOException {
        try {
            return Optional.of(new RestoredState(reader, reader.read(key)));
        } catch (DamagedObjectException e) {
            return Optional.empty();
        } catch (TakhinException e) {
            assertEquals(ErrorCode.BAD_DATA, e.error().code());
            return Optional.empty();
        }
    }
}
