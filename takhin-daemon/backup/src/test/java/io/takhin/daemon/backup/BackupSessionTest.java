package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupFormat;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.ObjectRef;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Records;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of a continuous backup, one event at a time. */
class BackupSessionTest {

    private static final BackupSecret OLD = BackupSecret.of("0f".repeat(32));
    private static final BackupSecret NEW = BackupSecret.of("1e".repeat(32));

    private final Random random = new Random(1);
    private final SimulatedCluster cluster = new SimulatedCluster(random);
    private final MemoryStore memory = new MemoryStore();
    private final FaultyStore store = new FaultyStore(memory, random);
    private final GapLog gaps = new GapLog();
    private BackupSession session;

    @BeforeEach
    void start() throws IOException {
        cluster.create("orders", 2, false);
        restart();
    }

    @Test
    void writesNothingToAStoreWhereAnEarlierBuildHasBackedUpTheCluster() throws IOException {
        // Given
        var old = new MemoryStore();
        var marker = putMarker(old, SimulatedCluster.ID, BackupFormat.VERSION - 1);

        // When
        var refused = assertThrows(TakhinException.class, () -> cluster.session(old, Optional.empty(), gaps));

        // Then
        assertTrue(refused.error().message().contains("was written by an earlier build"), refused::getMessage);
        var keys = new HashSet<String>();
        old.list("", object -> keys.add(object.key()));
        assertEquals(Set.of(marker), keys);
    }

    @ParameterizedTest
    @ValueSource(ints = {BackupFormat.VERSION - 1, BackupFormat.VERSION + 1})
    void sharesAStoreWithAClusterOfAnotherBuild(int version) throws IOException {
        // Given
        putMarker(memory, "other", version);

        // When
        restart();

        // Then
        assertEquals(List.of("a"), values(point("a")));
    }

    /** Returns the key of the marker. */
    private static String putMarker(MemoryStore target, String clusterId, int version) throws IOException {
        var copy = new FullCopy(clusterId, "00000001-0000000a", FullCopy.PLAIN);
        new BackupStore(target, copy, Optional.empty())
                .putMarker(new WriterMarker(version, copy.id(), List.of(), "", true));
        return copy.control() + copy.id();
    }

    @Test
    void beginsAFullCopyWithANewKeyAndKeepsTheOldPoints() throws IOException {
        // Given
        session = cluster.session(store, Optional.of(OLD), gaps);
        var first = point("a");

        // When
        session = cluster.session(store, Optional.of(NEW), gaps);
        var second = point("b");

        // Then
        assertEquals(List.of("a"), values(first, OLD));
        assertEquals(List.of("a", "b"), values(second, NEW));
        var refused = assertThrows(TakhinException.class, () -> values(second, OLD));
        assertEquals(
                "the backup is encrypted with key " + NEW.id() + ", not " + OLD.id(),
                refused.error().message());
    }

    @Test
    void continuesTheCopyAfterARestart() throws IOException {
        // Given
        point("a");
        var objects = store.keys("/records/");

        // When
        restart();
        var point = point("b");

        // Then
        assertEquals(List.of("a", "b"), values(point));
        assertEquals(objects.size() + 1, store.keys("/records/").size());
    }

    @Test
    void copiesEverythingAgainIntoAnEmptiedStore() throws IOException {
        // Given
        point("a");

        // When
        store.lose(store.keys(""));

        // Then
        assertThrows(IOException.class, session::probe);
        assertEquals(-1, session.progress(1).ageMs(), "no restore point is reported");
        restart();
        assertEquals(List.of("a", "b"), values(point("b")));
    }

    @Test
    void storesLostObjectsAgainWhichRepairsEarlierPoints() throws IOException {
        // Given
        var first = point("a");
        point("b");
        store.lose(store.keys("/records/").subList(0, 1));
        store.truncate(store.keys("/records/").getFirst());
        assertEquals(2, verify().broken().size());

        // When
        session.maintenance().run();

        // Then
        assertEquals(List.of(), verify().broken());
        assertEquals(List.of("a"), values(first));
    }

    @Test
    void reportsNoRestorePointUntilAStoreThatHasGoneBackInTimeIsRepaired() throws IOException {
        // Given
        point("a");
        session.maintenance().run();
        var earlier = store.keys("");
        point("b");
        store.lose(store.keys("").stream().filter(key -> !earlier.contains(key)).toList());

        // When
        write("c");
        var point = session.storeRestorePoint("");

        // Then
        assertEquals(Optional.empty(), session.newest());
        assertTrue(session.problem().isPresent());
        assertTrue(session.maintenance().isDue());

        // When
        session.maintenance().run();

        // Then
        assertEquals(List.of("a", "b", "c"), values(point));
    }

    @Test
    void storesNoDeltaToATruncatedManifest() throws IOException {
        // Given
        point("a");
        store.truncate(store.keys("/manifests/").getFirst());

        // Then
        assertEquals(List.of("a", "b"), values(point("b")));
    }

    @Test
    void reportsNoRestorePointUntilALostManifestIsReplaced() throws IOException {
        // Given
        point("a");
        store.lose(store.keys("/manifests/"));

        // When
        session.maintenance().run();

        // Then
        assertEquals(-1, session.progress(1).ageMs());
        assertTrue(session.maintenance().repairs().problem().orElseThrow().contains("missing"));
        assertEquals(List.of("a", "b"), values(point("b")));
        assertEquals(Optional.empty(), session.maintenance().repairs().problem());
    }

    @Test
    void keepsTheRecordsOfACloneApart() throws IOException {
        // Given
        point("real 1");
        var clone = cluster.copy();
        clone.log("orders", 0).append(SimulatedLog.batch(0, "", "test"));
        clone.session(store, Optional.empty(), new GapLog()).storeRestorePoint("");

        // When
        assertThrows(IOException.class, () -> point("real 2"));
        restart();
        var point = point("real 3");
        session.maintenance().run();

        // Then
        assertEquals(List.of("real 1", "real 2", "real 3"), values(point));
        var timelines = reader().catalog().timelines();
        assertEquals(2, timelines.size());
        assertTrue(timelines.stream()
                .anyMatch(line ->
                        line.id().equals(point.key().writer()) && line.points().size() == 2));
        assertTrue(session.problem().orElseThrow().contains("a copy of this cluster"));
    }

    @Test
    void doesNotMixTheRecordsOfALogThatIsRecoveredWhileItIsCopied() throws IOException {
        // Given
        List.of("a", "b", "c").forEach(this::write);
        var log = cluster.log("orders", 0);
        var history = log.history;
        cluster.batchesInObject = 1;
        cluster.meanwhile = () -> {
            if (store.keys("/records/").size() == 2 && log.history.equals(history)) {
                cluster.recover(cluster.id("orders", 0), 1);
                List.of("x", "y", "z").forEach(this::write);
            }
        };

        // Then
        assertEquals(List.of("a", "x", "y", "z"), values(point("d")));
    }

    @Test
    void beginsItsOwnTimelineIfACloneWritesWithAnotherKey() throws IOException {
        // Given
        point("real 1");
        cluster.copy().session(store, Optional.of(NEW), new GapLog()).storeRestorePoint("");

        // When
        write("real 2");
        assertThrows(IOException.class, session::probe);
        restart();
        var point = point("real 3");

        // Then
        var timelines = reader().catalog().timelines();
        assertEquals(2, timelines.size());
        assertEquals(Optional.of(point.key()), timelines.getFirst().at(Optional.empty(), false));
        assertEquals(List.of("real 1", "real 2", "real 3"), values(point));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherACloneNorTheOriginalExpiresTheirCommonPast(boolean otherKey) throws IOException {
        // Given
        var first = point("a");
        cluster.log("orders", 0).trim(1);
        for (int minute = 0; minute < 90; minute++) {
            point("b");
        }
        var clone = cluster.copy();
        var cloned = clone.session(store, Optional.of(NEW).filter(_ -> otherKey), new GapLog());
        cloned.storeRestorePoint("");

        // When: the clone checks the store before the original has noticed it
        cloned.maintenance().run();
        assertThrows(IOException.class, () -> point("c"));
        restart();
        clone.elapsedMs += 60_000;
        cloned.maintenance().run();
        for (int minute = 0; minute < 90; minute++) {
            point("d");
            session.maintenance().run();
            clone.elapsedMs += 60_000;
            cloned.storeRestorePoint("");
            cloned.maintenance().run();
        }

        // Then
        assertEquals(List.of("a"), values(reader().read(first.key())));
        var timelines = reader().catalog().timelines();
        assertEquals(2, timelines.size());
        for (var timeline : timelines) {
            assertTrue(timeline.points().size() < 91 + 70, "its own restore points expire");
            assertEquals(
                    List.of(),
                    BackupCheck.run(reader(NEW), timeline.points(), _ -> {}).problems());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "key", "clone"})
    void aVerificationNoticesRestorePointsThatAreLostBetweenOthers(String then) throws IOException {
        // Given
        point("a");
        restart();
        var lost = point("b").key();
        session = cluster.session(store, Optional.of(NEW).filter(_ -> then.equals("key")), gaps);
        point("c");
        if (then.equals("clone")) {
            cluster.copy().session(store, Optional.empty(), new GapLog()).storeRestorePoint("");
            restart();
            point("d");
        }
        assertEquals(List.of(), brokenInNewestTimeline());

        // When
        store.lose(List.of(lost.key()));

        // Then
        assertEquals(List.of(lost), brokenInNewestTimeline());
    }

    private List<ManifestKey> brokenInNewestTimeline() throws IOException {
        var reader = reader(NEW);
        return BackupCheck.run(reader, reader.catalog().timelines().getFirst().points(), _ -> {})
                .broken();
    }

    @Test
    void deletesTheCommonPastOnceTheManifestsOfACloneAreDeleted() throws IOException {
        // Given
        var common = point("a").key().copy();
        var cloned =
                cluster.copy().session(store, Optional.empty(), new GapLog()).storeRestorePoint("");
        restart();

        // When
        store.lose(List.of(cloned.key().key()));
        for (int minute = 0; minute < 70; minute++) {
            point("b");
            session.maintenance().run();
        }

        // Then
        assertEquals(List.of(), store.keys(common.prefix()));
    }

    @Test
    void ignoresARehearsalInTheFuture() throws IOException {
        // Given
        var first = point("a");
        var copy = reader().open(first.key().copy());
        Reports.putRehearsal(copy, first.key().timeMs() + Duration.ofDays(365).toMillis());
        Reports.putRehearsal(copy, first.key().timeMs());

        // When
        point("b");
        session.maintenance().run();

        // Then
        assertEquals(first.key().timeMs(), session.progress(1).rehearsedMs());
        assertEquals(
                List.of(first.key().timeMs()),
                Reports.list(store, first.key().copy()).rehearsalsMs());
    }

    @Test
    void isNoRestorePointBeforeTheFirstCopyIsCompleteButKeepsItsProgress() throws IOException {
        // Given
        IntStream.range(0, 20).forEach(n -> write("value " + n));
        cluster.batchesInObject = 1;
        cluster.meanwhile = () -> {
            cluster.elapsedMs += 60_000;
            store.failures = cluster.uploads == 15 ? 1 : 0;
        };

        // When
        assertThrows(IOException.class, () -> session.storeRestorePoint(""));

        // Then
        assertEquals(-1, session.progress(1).ageMs());
        assertEquals(List.of(), reader().catalog().timelines().getFirst().points());
        cluster.meanwhile = () -> {};
        store.failures = 0;
        restart();
        assertEquals(21, values(point("last")).size());
        assertTrue(cluster.uploads < 25, () -> cluster.uploads + " uploads");
    }

    @Test
    void storesTheOtherPartitionsWhileOneIsUnavailable() throws IOException {
        // Given
        var last = point("a");
        cluster.unavailable.add(cluster.id("orders", 1));
        cluster.elapsedMs += 120_000;

        // When
        var failure = assertThrows(IOException.class, () -> point("b"));

        // Then
        assertEquals("orders-1 is unavailable", failure.getMessage());
        var timeline = reader().catalog().timelines().getFirst();
        assertEquals(List.of(last.key()), timeline.points());
        var progress = reader().read(timeline.at(Optional.empty(), true).orElseThrow());
        assertEquals(List.of("a", "b"), values(progress));
        assertEquals(List.of("orders-1 is unavailable"), progress.facts().unfinished());
    }

    @Test
    void recordsGapsUnlessARestorePointHasTheDeletedRecords() throws IOException {
        // Given
        var covered = cluster.create("covered", 1, false);
        cluster.create("dropped", 1, false);
        var before = point("a");
        gaps.covered(covered.id(), TimeUnit.MILLISECONDS.toNanos(cluster.elapsedMs));

        // When
        List.of("b", "c", "d").forEach(this::write);
        cluster.log("orders", 0).trim(3);
        cluster.delete("covered");
        cluster.delete("dropped");
        var after = point("e");

        // Then
        long sinceMs = before.key().timeMs();
        long untilMs = after.key().timeMs();
        var expected = List.of(
                new Gap("dropped", sinceMs, untilMs, 0, Gap.Cause.TOPIC_DELETED),
                new Gap("orders", sinceMs, untilMs, 2, Gap.Cause.TRIMMED));
        assertEquals(expected, reader().read(point("f").key()).gaps());
        assertEquals(expected, session.progress(1).gaps());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void recordsARollbackOfTheDisks(int writtenAfterwards) throws IOException {
        // Given
        point("a");
        var disks = cluster.copy();
        write("b");
        var last = point("c");

        // When
        IntStream.range(0, writtenAfterwards)
                .forEach(_ -> disks.log("orders", 0).append(SimulatedLog.batch(0, "", "x")));
        var next = disks.session(store, Optional.empty(), new GapLog()).storeRestorePoint("");

        // Then
        assertEquals(
                List.of(new Gap("orders", last.key().timeMs(), next.key().timeMs(), 0, Gap.Cause.ROLLED_BACK)),
                next.gaps());
    }

    @Test
    void recognisesABatchThatSpansTheStoredEndButNotOneThatCompactionHasRewritten() {
        // Given
        var upload = new Upload(cluster.id("orders", 0), 2, 5, session.copy().id(), 1);
        var spanning = Records.batch("a", "b", "c");

        // Then
        assertEquals(spanning.getInt(BatchFormat.CRC), upload.checksumIfPrevious(spanning, 0));
        assertNull(upload.checksumIfPrevious(spanning.putInt(BatchFormat.COUNT, 2), 0));
    }

    @Test
    void recordsAGapForTrimmedRecordsWhoseTransactionWasOpenInTheLastRestorePoint() throws IOException {
        // Given
        write("a");
        cluster.openSince.put(cluster.id("orders", 0), 1L);
        var before = point("b");
        cluster.openSince.clear();

        // When
        cluster.log("orders", 0).trim(2);

        // Then
        assertEquals(1, reader().read(before.key()).stableEnd(cluster.id("orders", 0)));
        assertEquals(List.of(1L), point("c").gaps().stream().map(Gap::records).toList());
    }

    @Test
    void dropsValuesThatCompactionHasRemovedWithinTheRetentionPeriod() throws IOException {
        // Given
        cluster.create("users", 1, true);
        var id = cluster.id("users", 0);
        var log = cluster.log("users", 0);
        log.append(SimulatedLog.batch(0, "alice", "secret"));
        log.append(SimulatedLog.batch(0, "alice", "erased"));
        log.append(SimulatedLog.batch(0, "bob", "kept"));
        long before = point("a").partition(id).recordBytes();
        log.compact(cluster.elapsedMs, SimulatedCluster.DELETE_RETENTION_MS);
        assertTrue(log.sizeBytes() < before);

        // When
        cluster.elapsedMs += SimulatedCluster.RETENTION.toMillis();
        restart();

        // Then
        assertEquals(log.sizeBytes(), point("b").partition(id).recordBytes());
    }

    @Test
    void recordsAGapForASecondTopicOfTheSameName() throws IOException {
        // Given
        cluster.create("twice", 1, false);
        session.storeRestorePoint(GapLog.beforeDeleting("twice"));
        cluster.delete("twice");

        // When
        gaps.deleting(cluster.create("twice", 1, false).id(), "twice");
        cluster.delete("twice");

        // Then
        assertEquals(
                List.of("twice"), point("a").gaps().stream().map(Gap::topic).toList());
    }

    @Test
    void recordsGapsAcrossAChangeOfTheKey() throws IOException {
        // Given
        cluster.create("dropped", 1, false);
        session = cluster.session(store, Optional.of(OLD), gaps);
        point("a");
        cluster.delete("dropped");

        // When: the key is replaced on a running node, and then once more with a restart
        session = cluster.session(store, Optional.of(NEW), gaps);
        var known = point("b");
        session = cluster.session(store, Optional.empty(), new GapLog());
        var unknown = point("c");

        // Then
        assertEquals(
                List.of(Gap.Cause.TOPIC_DELETED),
                known.gaps().stream().map(Gap::cause).toList());
        assertEquals(
                List.of(Gap.Cause.UNKNOWN),
                unknown.gaps().stream().map(Gap::cause).toList());
    }

    @Test
    void storesNoDeltaToALostManifest() throws IOException {
        // Given
        point("a");
        store.lose(store.keys("/manifests/"));

        // Then
        assertEquals(List.of("a", "b"), values(point("b")));
    }

    @Test
    void checksTheStoreAsSoonAsAVerificationReportsDamage() throws IOException {
        // Given
        point("a");
        session.maintenance().run();
        assertFalse(session.maintenance().isDue());
        store.flip(store.keys("/records/").getFirst());

        // When
        Reports.putDamage(new BackupStore(store, session.copy(), Optional.empty()), store.keys("/records/"));
        session.probe();

        // Then
        assertTrue(session.maintenance().isDue());
        assertEquals(-1, session.progress(1).ageMs(), "no restore point is reported until the check");
        session.maintenance().run();
        assertEquals(List.of(), verify().problems());
    }

    @Test
    void expiresAlsoAfterTheStoreHasFailed() throws IOException {
        // Given
        var old = cluster.create("old", 1, false);
        cluster.log("old", 0).append(SimulatedLog.batch(0, "", "secret"));
        point("a");
        cluster.delete("old");

        // When
        for (int minute = 0; minute < 90; minute++) {
            point("b");
            store.failures = minute < 80 ? 1 : 0;
            try {
                session.maintenance().run();
            } catch (IOException e) {
                store.failures = 0;
            }
        }

        // Then
        assertEquals(List.of(), store.keys(old.id().toString()));
        var checked = verify();
        assertEquals(List.of(), checked.broken());
        assertTrue(
                checked.intact().size() > 60 && checked.intact().size() < 68,
                () -> checked.intact().size() + " points");
    }

    @Test
    void doesNotTakeTheEmptyManifestsOfAFullStoreForNewerRestorePoints() throws IOException {
        // Given
        var first = point("a").key();
        restart();
        var last = point("b").key();
        memory.full = true;
        memory.leavesEmptyObjects = true;

        // When
        for (int minute = 0; minute < 90; minute++) {
            cluster.elapsedMs += 60_000;
            assertThrows(IOException.class, () -> session.storeRestorePoint(""));
            session.maintenance().run();
        }

        // Then
        assertEquals(List.of(first, last), verify().intact());

        // When
        memory.full = false;
        for (int minute = 0; minute < 10; minute++) {
            point("c");
            session.maintenance().run();
        }

        // Then the beginning of the retention period is still covered
        assertEquals(last, verify().intact().getFirst());

        // When
        for (int minute = 0; minute < 60; minute++) {
            point("d");
            session.maintenance().run();
        }

        // Then
        assertEquals(List.of(), verify().broken());
    }

    @Test
    void freesTheRecordsOfAFullStoreThatHasTakenAMarkerButNoManifest() throws IOException {
        // Given records that only expired restore points need
        point("a");
        var trimmed = store.keys("/records/");
        cluster.log("orders", 0).trim(1);
        var kept = new ArrayList<String>();
        for (int minute = 0; minute < 90; minute++) {
            kept.add("b");
            point("b");
        }

        // When
        restart();
        memory.full = true;
        memory.leavesEmptyObjects = true;
        cluster.elapsedMs += 60_000;
        assertThrows(IOException.class, () -> session.storeRestorePoint(""));
        session.maintenance().run();

        // Then
        assertFalse(store.keys.containsAll(trimmed));
        memory.full = false;
        kept.add("c");
        assertEquals(kept, values(point("c")));
        assertEquals(1, verify().broken().size());
    }

    @Test
    void continuesTheCopyAfterAFullStoreHasKeptOnlySomeEmptyMarkers() throws IOException {
        // Given
        var copy = point("a").key().copy();
        memory.full = true;

        // When
        for (int attempt = 0; attempt < 20; attempt++) {
            memory.leavesEmptyObjects = attempt < 2;
            assertThrows(IOException.class, this::restart);
        }
        memory.full = false;
        restart();

        // Then
        assertEquals(copy, point("b").key().copy());
    }

    @Test
    void keepsTheIntactRestorePointsOfAFullStoreIfTheNewerOnesAreDamaged() throws IOException {
        // Given
        var intact = point("a").key();
        session = cluster.session(store, Optional.of(NEW), gaps);
        for (int minute = 0; minute < 90; minute++) {
            point("b");
        }
        for (var key : store.keys(session.copy().manifests())) {
            store.flip(key);
        }
        memory.full = true;

        // When
        cluster.elapsedMs += 60_000;
        assertThrows(IOException.class, this::restart);

        // Then
        assertEquals(List.of("a"), values(reader().read(intact)));
    }

    @Test
    void expiresNothingWhileAnotherNodeHasALongerRetention() throws IOException {
        // Given
        var first = point("a");

        // When
        for (int minute = 0; minute < 90; minute++) {
            point("b");
            cluster.expiry.postpone();
            session.maintenance().run();
        }

        // Then
        assertTrue(store.keys("/manifests/").contains(first.key().key()));

        // When
        point("c");
        session.maintenance().run();

        // Then
        assertFalse(store.keys("/manifests/").contains(first.key().key()));
    }

    @Test
    void copiesAPartitionAgainWhoseTombstoneWasRemovedWhileTheRetentionWasShorter() throws IOException {
        // Given
        cluster.create("users", 1, true);
        var log = cluster.log("users", 0);
        log.append(SimulatedLog.batch(0, "alice", "secret"));
        point("a");
        log.append(SimulatedLog.batch(0, "alice", null));
        log.append(SimulatedLog.batch(0, "bob", "kept"));
        for (int pass = 0; pass < 3; pass++) {
            log.compact(cluster.elapsedMs += 1000, 1);
        }

        // When
        point("b");
        var point = point("c");

        // Then
        var reader = reader();
        assertEquals(List.of("kept"), new RestoredState(reader, reader.read(point.key())).values("users", 0));
    }

    @Test
    void copiesAPartitionAgainWhoseTombstoneExpiresBetweenTwoObjects() throws IOException {
        // Given
        cluster.create("users", 1, true);
        point("a");
        var log = cluster.log("users", 0);
        log.append(SimulatedLog.batch(0, "alice", "secret"));
        log.append(SimulatedLog.batch(0, "alice", null));
        log.append(SimulatedLog.batch(0, "bob", "kept"));
        cluster.batchesInObject = 1;
        cluster.holds = 0;
        cluster.meanwhile = () -> {
            if (cluster.holds == 1) {
                log.compact(cluster.elapsedMs, -1);
            }
        };

        // When
        var point = point("b");

        // Then
        var reader = reader();
        assertEquals(List.of("kept"), new RestoredState(reader, reader.read(point.key())).values("users", 0));
    }

    @Test
    void holdsExpirationsOnlyForTheFirstCopyOfAPartition() throws IOException {
        // Given
        point("a");

        // When
        point("b");

        // Then
        assertEquals(1, cluster.holds);
    }

    @Test
    void deletesTheCopyOfAnEarlierKeyOnceItHasExpired() throws IOException {
        // Given
        var plain = point("a").key().copy();
        session = cluster.session(store, Optional.of(NEW), gaps);

        // When
        for (int minute = 0; minute < 70; minute++) {
            assertTrue(minute > 55 || !store.keys(plain.records()).isEmpty());
            point("b");
            session.maintenance().run();
        }

        // Then
        assertEquals(List.of(), store.keys(plain.prefix()));
    }

    @Test
    void countsAJumpOfTheClockAsAnHourAtMost() {
        // Given
        var copy = session.copy();
        var keys = LongStream.of(0, 1, 2, 3, 100_000, 100_001)
                .mapToObj(hour -> new ManifestKey(copy, copy.id(), hour, hour, TimeUnit.HOURS.toMillis(hour), true))
                .toList();

        // Then
        assertEquals(0, Expiry.expired(keys, Duration.ofDays(7), Duration.ofMinutes(1)));
        assertEquals(2, Expiry.expired(keys, Duration.ofHours(3), Duration.ofMinutes(1)));
    }

    @Test
    void needsSixtyPutsInAnIdleHourAndUnderTwoThousandForThirtyPartitions() throws IOException {
        // Given
        var busy = cluster.create("busy", 30, false);
        point("a");

        // When
        int idle = putsInAnHour(() -> {});
        int active = putsInAnHour(() ->
                busy.partitions().forEach(id -> cluster.logs.get(id).append(SimulatedLog.batch(0, "", "x"))));

        // Then
        assertEquals(60, idle);
        assertTrue(active < 2000, () -> active + " PUTs");
    }

    @Test
    void keepsTheListOfObjectsShortAndFindsDamageBelowAnIndex() throws IOException {
        // Given: 32 objects that are too large to be concatenated, then small ones
        cluster.batchesInObject = 1;
        IntStream.range(0, 32).forEach(_ -> write("x".repeat(300_000)));
        IntStream.range(0, 69).forEach(n -> write("small " + n));

        // When
        var point = point("last");

        // Then
        var objects = point.partition(cluster.id("orders", 0)).objects();
        assertEquals(
                List.of(1, 1, 1, 0, 0, 0, 0, 0, 0),
                objects.stream().map(ObjectRef::level).toList());
        assertEquals(1, objects.stream().filter(ObjectRef::index).count());
        assertEquals(102, values(point).size());
        store.lose(store.keys("-0000000000000000005-0000000000000000006-"));
        assertEquals(
                "orders-0, offsets 5 to 5: the object is missing",
                verify().problems().getFirst().message());
        session.maintenance().run();
        assertEquals(List.of(), verify().problems());
    }

    @Test
    void storesAnObjectAgainForWhichTheStoreReturnsAnError() throws IOException {
        // Given
        point("a");
        store.decayed.addAll(store.keys("/records/"));

        // When
        session.maintenance().run();

        // Then
        assertEquals(Set.of(), store.decayed);
    }

    @Test
    void failsEachCheckUntilAnUnreadableObjectIsDeleted() throws IOException {
        // Given more objects than a sample has, and one that a check has failed to read
        cluster.create("wide", 200, false)
                .partitions()
                .forEach(id -> cluster.logs.get(id).append(SimulatedLog.batch(0, "", "x")));
        point("a");
        var keys = store.keys(session.copy().records(cluster.id("orders", 0)));
        store.unreadable.addAll(keys);
        assertThrows(IOException.class, () -> {
            for (int checks = 0; checks < 1000; checks++) {
                session.maintenance().run();
            }
        });

        // Then
        for (int checks = 0; checks < 10; checks++) {
            assertThrows(IOException.class, session.maintenance()::run);
        }
        store.lose(keys);
        store.unreadable.clear();
        session.maintenance().run();
        assertEquals(List.of(), verify().problems());
    }

    @Test
    void recordsAGapIfTheLastRestorePointWasMadeForAnEarlierAttemptToDelete() throws IOException {
        // Given a deletion that failed after its restore point
        var id = cluster.id("orders", 0).topicId();
        gaps.deleting(id, "orders");
        session.storeRestorePoint(GapLog.beforeDeleting("orders"));
        write("pending");

        // When the next one gets no restore point
        gaps.deleting(id, "orders");
        cluster.delete("orders");

        // Then
        assertEquals(
                List.of("orders"),
                session.storeRestorePoint("").gaps().stream().map(Gap::topic).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void marksACopyAndRecordsNoGapForTheOffsetsBeforeItsFirst(boolean restored) throws IOException {
        // Given
        point("a");
        var link = restored ? MirrorLink.RESTORE : new MirrorLink("old", "id");
        var copy = new TopicState(
                new TopicId(1, 2), "copy", List.of(0), 1, new TreeMap<>(), 0, null, link, Generations.NONE);
        var log = new SimulatedLog();
        cluster.image = cluster.image.with(new MetadataEvent.TopicCreated(copy));
        cluster.logs.put(copy.partition(0), log);

        // When it begins at offset 1, and then loses a record that was not stored
        log.append(SimulatedLog.batch(0, "", "x"));
        log.trim(1);
        var key = point("b").key();
        var first = reader().read(key);
        log.append(SimulatedLog.batch(0, "", "y"));
        log.trim(2);

        // Then
        assertEquals(restored, first.metadata().isRestoring("copy"));
        assertEquals(!restored, first.metadata().isMirrored("copy"));
        assertEquals(List.of(), first.gaps());
        assertEquals(List.of(1L), point("c").gaps().stream().map(Gap::records).toList());
    }

    @Test
    void checksNoMoreOftenWhileExpiryIsPostponed() throws IOException {
        // Given
        point("a");
        cluster.expiry.postpone();

        // When
        session.maintenance().run();

        // Then
        assertFalse(session.maintenance().isDue());
    }

    @Test
    void aCloneThatCannotWriteExpiresNothingWhileTheOriginalWrites() throws IOException {
        // Given
        for (int minute = 0; minute < 90; minute++) {
            point("a");
        }
        var manifests = store.keys("/manifests/");
        var clone = cluster.copy();
        memory.full = true;

        // When
        clone.elapsedMs += 60_000;
        assertThrows(IOException.class, () -> clone.session(store, Optional.empty(), new GapLog()));

        // Then
        assertEquals(manifests, store.keys("/manifests/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"emptied", "newest", "middle", "expired"})
    void aVerificationTellsRestorePointsThatExpireMeanwhileFromLostOnes(String fault) throws IOException {
        // Given three chains
        var first = point("a").key();
        restart();
        var second = point("b").key();
        restart();
        var third = point("c").key();
        var reader = reader();

        // When
        store.lose(
                switch (fault) {
                    case "emptied" -> store.keys("");
                    case "newest" -> List.of(third.key());
                    case "middle" -> List.of(second.key());
                    default -> List.of(first.key());
                });
        var result = BackupCheck.run(reader, List.of(first, second, third), _ -> {});

        // Then
        var broken = switch (fault) {
            case "emptied" -> List.of(first, second, third);
            case "newest" -> List.of(third);
            case "middle" -> List.of(second);
            default -> List.<ManifestKey>of();
        };
        assertEquals(broken, result.broken());
        assertEquals(broken.size(), result.problems().size());
        assertEquals(fault.equals("emptied") ? 0 : 2, result.intact().size());
    }

    private int putsInAnHour(Runnable eachMinute) throws IOException {
        int before = store.puts;
        for (int minute = 0; minute < 60; minute++) {
            eachMinute.run();
            cluster.elapsedMs += 60_000;
            session.storeRestorePoint("");
            if (session.maintenance().isDue()) {
                session.maintenance().run();
            }
        }
        return store.puts - before;
    }

    private void restart() throws IOException {
        session = cluster.session(store, Optional.empty(), gaps);
    }

    private void write(String value) {
        cluster.log("orders", 0).append(SimulatedLog.batch(0, "", value));
    }

    /** Writes a record, and stores the next restore point a minute later. */
    private RestorePoint point(String value) throws IOException {
        write(value);
        cluster.elapsedMs += 60_000;
        return session.storeRestorePoint("");
    }

    private BackupReader reader(BackupSecret... keys) throws IOException {
        return new BackupReader(
                store.store, Catalog.read(store.store, SimulatedCluster.ID), List.of(keys), Runnable::run);
    }

    private BackupCheck.Result verify() throws IOException {
        var reader = reader();
        return BackupCheck.run(reader, reader.catalog().timelines().getFirst().points(), _ -> {});
    }

    private List<String> values(RestorePoint point, BackupSecret... keys) throws IOException {
        var reader = reader(keys);
        return new RestoredState(reader, reader.read(point.key())).values("orders", 0);
    }
}
