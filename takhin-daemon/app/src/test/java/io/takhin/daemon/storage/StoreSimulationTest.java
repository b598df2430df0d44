package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.storage.disk.FileFaults;
import io.takhin.daemon.storage.segment.SegmentName;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * The real store in random histories of appends, transactions, compactions, trims, snapshots, rests and repairs, with a
 * kill, a power loss, a full disk, a failed sync or a read error at any file operation, and with damage to any file or
 * directory.
 *
 * <ul>
 *   <li>Every answer equals that of a model. A request fails only if the disk is full, has reported an error, or the
 *       log has reported damage.
 *   <li>Crashes, a full disk, failed syncs, and faults in indexes, the partition table or other logs are never reported
 *       as damage.
 *   <li>A standalone log continues after a failure only with a restart, and is repaired only after a conversion.
 *   <li>A repair restores the model. A salvage loses what its dry run has named, changes the outcome of no other
 *       record, and leaves the same as an intact replica that discards those offsets.
 *   <li>If only the manifest is lost, the valid prefix of a log without gaps is the whole log. A valid prefix differs
 *       from the model only after a further fault: a file from elsewhere, or damage to a log with gaps.
 *   <li>A log with batches of replicas that compact independently has the true outcome of each transaction, and the
 *       true value of each key unless a salvage has said otherwise.
 * </ul>
 *
 * <p>Each of the {@link Seeds} is one history.
 */
class StoreSimulationTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.takhin");

    @BeforeAll
    static void quiet() {
        LOGGER.setLevel(Level.OFF);
    }

    @AfterAll
    static void loud() {
        LOGGER.setLevel(null);
    }

    @Test
    void aFewHistoriesPassAndHaveEveryKindOfEvent() {
        // Given
        var missing = new TreeSet<>(List.of(
                "standalone",
                "replica",
                "convert",
                "interrupted",
                "power loss",
                "full disk",
                "can't sync",
                "read error",
                "unreadable sector",
                "damage",
                "repair",
                "salvage",
                ".log]",
                ".blocks]",
                ".txns]",
                "manifest]",
                "offsets]"));
        Stream.of(FileFaults.Kind.values()).forEach(kind -> missing.add(kind.name()));

        // When
        for (int first = 1; first <= 150 && !missing.isEmpty(); first += 10) {
            new Seeds(first, 10)
                    .forEach(seed ->
                            new StoreSimulation(seed).run().forEach(event -> missing.removeIf(event::contains)));
        }

        // Then
        assertEquals(Set.of(), missing);
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void logsEqualTheirModelOrReportDamage() {
        Seeds.byDefault(1, 200).forEach(seed -> new StoreSimulation(seed).run());
    }

    @Test
    void aFetchDoesNotEndWithBytesThatCanNotBeRead() throws IOException {
        // Given a second batch with an unreadable sector, far from its header
        var node = new SimulatedNode(1, false);
        var topic = new TopicState(new TopicId(7, 7), "t", List.of(0), 1, new TreeMap<>(), 0, null);
        node.newStore();
        node.store().place(topic, List.of(topic.partition(0)));
        var log = node.store().replica(topic.partition(0)).orElseThrow();
        TestStore.commit(log, 0, TestStore.batch("first"));
        TestStore.commit(log, 0, TestStore.batch("x".repeat(5000)));
        node.disk.makeUnreadable(new SegmentName(0, 0).log(node.logs.resolve(topic.id() + "/t-0")), 2000);

        // When
        var result = TestStore.done(log.read(new ReadRequest(0, 4000, true, Isolation.READ_UNCOMMITTED)));

        // Then
        assertEquals(1, LogOracle.batches(result).size());
    }

    @Test
    void logsFromSeveralReplicasShowTheTrueHistory() {
        new Seeds(1, 100).forEach(seed -> new MixedReplicas(seed).run());
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manyLogsFromSeveralReplicasShowTheTrueHistory() {
        Seeds.byDefault(101, 200).forEach(seed -> new MixedReplicas(seed).run());
    }

    @Test
    void aSeedRepeatsItsHistory() {
        new Seeds(1, 10)
                .forEach(seed -> assertEquals(new StoreSimulation(seed).run(), new StoreSimulation(seed).run()));
    }
}
