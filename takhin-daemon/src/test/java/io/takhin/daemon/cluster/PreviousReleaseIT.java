package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Data directories whose Raft logs begin at feature level 1 and contain an entry that can't be applied. Each has a
 * topic {@code good} with two records. Those named {@code raised-*} were raised to level 5 by commit 973b88e9, which
 * was then killed.
 */
@Tag("long")
class PreviousReleaseIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ChangeOptions HOW = new ChangeOptions(false, TIMEOUT);
    /** The address in the directories; it need not be reachable. */
    private static final String RAFT = "127.0.0.1:27001";

    @TempDir
    Path directory;

    private final RecordedFaults faults = new RecordedFaults();

    private RaftBackend start(String name) throws IOException {
        try (var zip = new ZipInputStream(PreviousReleaseIT.class.getResourceAsStream("/previous-release/" + name))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                var file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        var options = new RaftOptions(
                1,
                RaftFixture.freeAddress(),
                RAFT,
                RaftFixture.CLUSTER_ID,
                1,
                Map.of(1, RAFT),
                directory,
                1,
                1,
                RaftFixture.tuning(),
                NodeTls.NONE);
        var node = RaftFixture.open(options, faults);
        RaftFixture.await("ready", TIMEOUT, () -> node.cluster().ready());
        return node;
    }

    private static void assertServes(RaftBackend node) throws Exception {
        var good = node.metadata().topic("good").orElseThrow().partition(0);
        Records.done(node.append(good, Records.durable(Records.batch("three"))));
        assertEquals(List.of("0=one", "1=two", "2=three"), Records.valuesFrom(node, good, 0));
    }

    @Test
    void startsWithATopicThatCannotBeOpenedAndServesItOnceItsConfigIsCorrected() throws Exception {
        // Given
        try (var node = start("raised-config.zip")) {
            var broken = node.metadata().topic("broken").orElseThrow().partition(0);
            RaftFixture.await("offline", TIMEOUT, () -> !node.offlineReplicas().isEmpty());
            assertServes(node);
            assertEquals(broken, node.offlineReplicas().getFirst().partition());
            assertEquals(
                    Reason.STORAGE_FAILED, Records.refused(node.append(broken, Records.durable(Records.batch("one")))));

            // When
            Records.done(node.alterConfigs("broken", new ConfigChange(Map.of(), List.of("segment.index.bytes")), HOW));
            RaftFixture.await("online", TIMEOUT, () -> node.offlineReplicas().isEmpty());

            // Then
            Records.done(node.append(broken, Records.durable(Records.batch("one"))));
            assertEquals(List.of("0=one"), Records.valuesFrom(node, broken, 0));
        }
        faults.assertNoBug();
    }

    @Test
    void skipsAnEntryThatIsNoCommandAndStaysAtItsLevelUntilItIsRaised() throws Exception {
        // Given
        try (var node = start("raised-entry.zip")) {
            assertServes(node);
            assertEquals(1, faults.skipped().size());
            assertTrue(
                    faults.skipped().getFirst().startsWith("metadata/"),
                    faults.skipped().getFirst());
            assertEquals(FeatureLevel.OLDEST, node.metadata().featureLevel());

            // When
            var raised = node.admin().upgrade(new ClusterUpgrade.Request(false), TIMEOUT);

            // Then
            assertEquals(FeatureLevel.OLDEST, raised.before());
            assertEquals(FeatureLevel.NEWEST, node.metadata().featureLevel());
        }
        faults.assertNoBug();
    }

    @Test
    void refusesADirectoryThatWasNotRaisedAndSaysHowToUpgradeIt() {
        // When
        var refused =
                assertThrows(TakhinException.class, () -> start("entry.zip")).error();

        // Then
        assertEquals(
                "the data directory is at feature level 1, but this release supports only 5 to 6", refused.message());
        assertTrue(refused.hint().contains("973b88e9, run takhin cluster upgrade"), refused.hint());
    }
}
