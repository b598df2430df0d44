package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.Marker;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.NodeIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine starts with an intact or restored disk after the cluster has continued without it. */
@Tag("long")
class ReturningMachineIT {

    @TempDir
    private Path directory;

    @Test
    void exitsIfItsIdWasGivenToAnotherMachineAndCanThenBeAddedAsAdvised() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            cluster.form();
            new AcknowledgedWrites(cluster).write(0);
            cluster.stop(3);
            remove(cluster, 3);
            cluster.startAs(3, 4);
            add(cluster, 3, 4);

            // When
            cluster.startAsInitialVoter(3);

            // Then
            assertExits(cluster, 3, "has given its id to another node");
            assertEquals("", cluster.problems(1, "node-refused") + cluster.problems(4, "node-refused"));
            DirectoryReset.reset(cluster.data(3), true, false);
            cluster.startAs(5, 3);
            add(cluster, 5, 3);
        }
    }

    @Test
    void aSuccessorWithTheOldListOfInitialVotersJoinsAtItsOwnAddress() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            cluster.formWithKey();
            cluster.stop(3);
            remove(cluster, 3);

            // When
            cluster.startAsInitialVoter(3, 4);

            // Then
            cluster.awaitReady(4);
            assertEquals(3, cluster.health(4).voters());
        }
    }

    @Test
    void aRestoredImageExitsBeforeItElectsANodeThatLacksRecords() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given records that only the nodes 1 and 2 have
            cluster.form();
            var writes = new AcknowledgedWrites(cluster);
            writes.write(0);
            cluster.save("image", 2);
            cluster.stop(3);
            cluster.lead(1);
            writes.write(1);
            writes.awaitCommitted();
            awaitPoll(cluster, 1);
            cluster.stop(2);

            // When
            cluster.restore("image", 2);
            cluster.start(2);
            assertExits(cluster, 2, "is an outdated copy");
            cluster.start(2, 3);

            // Then
            assertExits(cluster, 2, "is an outdated copy");
            cluster.awaitReady(1, 3);
            DirectoryReset.reset(cluster.data(2), true, false);
            cluster.start(2);
            add(cluster, 2, 2);
            cluster.awaitHealthy();
            writes.assertPresent(0, 1);
        }
    }

    @Test
    void theOldMachineOfANodeThatHasMovedExitsAndDoesNotBlockItsRestart() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            cluster.form();
            cluster.stop(3);
            cluster.save("copy", 3);
            Files.move(cluster.saved("copy", 3), cluster.data(4));
            cluster.startAs(3, 4);
            cluster.awaitReady(4);
            new AcknowledgedWrites(cluster).write(0);
            cluster.await("the move", () -> cluster.health(1).problems().isEmpty());

            // When
            cluster.start(3);

            // Then
            assertExits(cluster, 3, "is an outdated copy");
            cluster.stop(4);
            cluster.startAs(3, 4);
            cluster.awaitReady(4);
        }
    }

    @Test
    void exitsIfItWasKilledBeforeItNoticedItsRemoval() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 1)) {
            // Given
            cluster.form();
            cluster.start(2);
            add(cluster, 2, 2);
            cluster.await("node 2 knows that it is a member", () -> stage(cluster, 2) == NodeIdentity.Stage.CONFIRMED);
            remove(cluster, 2);
            cluster.await("the mark", () -> RemovedMark.isIn(cluster.data(2)));
            cluster.stop(2);
            Marker.at(cluster.data(2).resolve(RemovedMark.FILE)).delete();

            // When
            cluster.start(2);

            // Then
            assertExits(cluster, 2, "was removed");
        }
    }

    @Test
    void exitsIfOnlyASuccessorAnswersAtAnAddressThatItKnows() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            cluster.form();
            cluster.stop(3);
            remove(cluster, 3);
            remove(cluster, 2);
            cluster.stop(2);
            DurableFiles.deleteTree(cluster.data(2));
            cluster.startAs(4, 2);
            add(cluster, 4, 2);
            cluster.stop(1);

            // When
            cluster.startAsInitialVoter(3);

            // Then
            assertExits(cluster, 3, "was removed");
        }
    }

    @Test
    void bothSidesReportItIfARemovedNodeWasRecoveredWhileTheOthersWereDown() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 3)) {
            // Given
            cluster.form();
            cluster.stop(3);
            remove(cluster, 3);
            cluster.stop(1, 2);
            cluster.start(3);
            new AdvisedSteps(cluster).recover(3);

            // When
            cluster.start(1, 2);

            // Then
            for (int id : cluster.ids()) {
                cluster.await(
                        "the report of node " + id,
                        () -> cluster.problems(id, "node-refused").contains("has split the cluster"));
            }
            cluster.stop(1, 2);
            cluster.await(
                    "the end of the report",
                    () -> cluster.problems(3, "node-refused").isEmpty());
        }
    }

    @Test
    void addingTheNodeOfAnotherClusterIsAConflictAndDisturbsNeither() throws Exception {
        try (var cluster = EmbeddedCluster.withShortWaits(directory, 1)) {
            // Given
            cluster.form();
            cluster.startAsOnlyVoter(2);
            cluster.awaitReady(2);

            // When
            var refused = assertThrows(TakhinException.class, () -> add(cluster, 2, 2));

            // Then
            assertEquals(ErrorCode.CONFLICT, refused.error().code());
            assertEquals("", cluster.problems(1, "node-refused") + cluster.problems(2, "node-refused"));
            assertFalse(RemovedMark.isIn(cluster.data(2)));
        }
    }

    /** A node polls the other members before it reports its health, and so learns how far their logs are. */
    private static void awaitPoll(EmbeddedCluster cluster, int id) {
        assertEquals(2, cluster.health(id).alive());
    }

    private static NodeIdentity.Stage stage(EmbeddedCluster cluster, int machine) {
        return assertDoesNotThrow(() -> NodeIdentity.of(cluster.data(machine)))
                .orElseThrow()
                .stage();
    }

    private static void add(EmbeddedCluster cluster, int id, int machine) {
        cluster.call(
                1, AdminMethods.NODE_ADD, new NodeAdd.Request("" + id, cluster.raft(machine), false, false, false));
        cluster.awaitReady(machine);
    }

    private static void remove(EmbeddedCluster cluster, int id) {
        cluster.awaitReady(1);
        cluster.call(1, AdminMethods.NODE_REMOVE, new NodeRemove.Request("" + id, false, false));
    }

    private static void assertExits(EmbeddedCluster cluster, int machine, String reason) {
        cluster.await("the exit", () -> cluster.refusal(machine).isPresent());
        var error = cluster.refusal(machine).orElseThrow();
        assertTrue(error.message().contains(reason), error::toString);
        assertTrue(error.hint().contains("takhin node reset"), error::toString);
    }
}
