package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.GapLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup of a cluster that is recovered from a node which has missed records, topics and writers. */
class RecoveredBackupTest {

    private final MemoryStore store = new MemoryStore();
    private Random random = new Random(1);
    private SimulatedCluster cluster = new SimulatedCluster(random);
    private int serial;

    static LongStream seeds() {
        long first = Long.getLong("takhin.seed", 0);
        return LongStream.range(first, first + Long.getLong("takhin.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void namesExactlyTheRecordsThatARestorePointHasAndTheClusterHasLost(long seed) throws IOException {
        random = new Random(seed);
        cluster = new SimulatedCluster(random);
        cluster.create("orders", 1, false);
        var last = point(cluster);
        for (int recovery = 0; recovery < 3; recovery++) {
            // Given
            change();
            var survivor = cluster.copy();
            for (int writers = random.nextInt(12); writers > 0; writers--) {
                change();
                last = point(cluster);
            }
            survivor.elapsedMs = cluster.elapsedMs;
            cluster = survivor;
            var ends = List.of(new BackupFind.Offsets("orders", 0, cluster.log("orders", 0).end, null));

            // When
            var planned = search(new BackupFind.Request(ends, false));
            cluster.recoverAll();
            change();
            var next = point(cluster);

            // Then
            var lost = lost(last, next);
            assertEquals(last.key().timeMs(), planned.timeMs());
            assertEquals(lost.get("orders"), counts(planned).get("orders"));
            assertEquals(lost, counts(search(new BackupFind.Request(List.of(), true))));
            assertEquals(
                    lost,
                    next.gaps().stream()
                            .filter(gap -> gap.cause() == Gap.Cause.ROLLED_BACK && gap.sinceMs() == planned.timeMs())
                            .collect(Collectors.toMap(Gap::topic, Gap::records)));
            var timelines = reader().catalog().timelines();
            assertEquals(1, timelines.size());
            assertEquals(
                    List.of(),
                    BackupCheck.run(reader(), timelines.getFirst().points(), _ -> {})
                            .broken());
            last = next;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neverContinuesTheTimelineOfAClone(boolean survivorKnowsItsOwn) throws IOException {
        // Given
        point(cluster);
        var early = cluster.copy();
        var clone = cluster.copy();
        point(cluster);
        var foreign = point(clone).key().writer();
        var survivor = survivorKnowsItsOwn ? cluster : early;

        // When
        survivor.recoverAll();
        var next = point(survivor).key().writer();

        // Then
        assertFalse(reader().catalog().ancestry(List.of(next)).contains(foreign));
    }

    @Test
    void noticesThatTheStoreHasLostTheRecords() throws IOException {
        // Given
        cluster.create("orders", 1, false);
        cluster.log("orders", 0).append(SimulatedLog.batch(0, "", "a"));
        var keys = new ArrayList<String>();
        store.list(point(cluster).key().copy().records(), object -> keys.add(object.key()));
        store.delete(keys);

        // When
        var found = search(new BackupFind.Request(List.of(new BackupFind.Offsets("orders", 0, 0, null)), false));

        // Then
        assertEquals(List.of(new BackupFind.Topic("orders", 1, false)), found.topics());
    }

    private void change() {
        if (random.nextInt(5) == 0) {
            cluster.create("topic-" + serial++, 1, false);
        }
        for (var topic : cluster.image.topicsByName()) {
            for (int left = random.nextInt(4); left > 0; left--) {
                cluster.log(topic.name(), 0).append(SimulatedLog.batch(0, "", "value-" + serial++));
            }
        }
    }

    /** A restore point by a new writer. */
    private RestorePoint point(SimulatedCluster of) throws IOException {
        of.elapsedMs += 1000;
        return of.session(store, Optional.empty(), new GapLog()).storeRestorePoint("");
    }

    /** Restores both, and counts the values of each topic that only the first one has. */
    private Map<String, Long> lost(RestorePoint before, RestorePoint after) throws IOException {
        var had = new RestoredState(reader(), before);
        var has = new RestoredState(reader(), after);
        var counts = new HashMap<String, Long>();
        for (var name : before.metadata().names().values()) {
            var kept = after.metadata().topic(name).isPresent() ? has.values(name, 0) : List.<String>of();
            had.values(name, 0).stream()
                    .filter(value -> !kept.contains(value))
                    .forEach(_ -> counts.merge(name, 1L, Long::sum));
        }
        return counts;
    }

    private static Map<String, Long> counts(BackupFind.Reply reply) {
        return reply.topics().stream().collect(Collectors.toMap(BackupFind.Topic::name, BackupFind.Topic::offsets));
    }

    private BackupFind.Reply search(BackupFind.Request request) throws IOException {
        return new DiscardedRecordsSearch("url", reader(), cluster, cluster.saved(cluster.image), cluster.writers())
                .run(request);
    }

    private BackupReader reader() throws IOException {
        return new BackupReader(store, Catalog.read(store, SimulatedCluster.ID), List.of(), Runnable::run);
    }
}
