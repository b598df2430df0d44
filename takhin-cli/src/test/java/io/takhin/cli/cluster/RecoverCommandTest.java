package io.takhin.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.cluster.ClusterExaminePartitions;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecover.Plan;
import io.takhin.common.admin.cluster.ClusterRecover.Reply;
import io.takhin.common.admin.cluster.ClusterRecover.State;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases in which {@code recover} must not report success, or must not continue. */
class RecoverCommandTest {

    private static final Reply RECOVERED = reply(State.RECOVERED, Change.UNCHANGED, Plan.NONE);
    private static final Reply STEP = reply(State.RUNNING, Change.CHANGED, Plan.NONE);

    private Supplier<BackupFind.Reply> backup = () -> BackupFind.Reply.NONE;
    private final FakeAdminClient node =
            new FakeAdminClient().answering(AdminMethods.BACKUP_FIND, _ -> this.backup.get());
    private final CliRun cli = new CliRun(node);

    private static Reply reply(State state, Change change, Plan plan) {
        return new Reply(
                state, change, state == State.RUNNING ? "replacing data-0" : "", plan, List.of(), false, false);
    }

    private static Plan plan(String source, String... lost) {
        return new Plan(
                List.of("1", "2"),
                List.of(lost),
                null,
                List.of(new ClusterRecover.LostDataGroup("data-0", source, 1, 0, List.of())));
    }

    private void answer(Reply... replies) {
        Stream.of(replies).forEach(reply -> node.answer(AdminMethods.CLUSTER_RECOVER, reply));
    }

    private void examines(ClusterRecoverPartition.Reply result) {
        node.answer(
                AdminMethods.CLUSTER_EXAMINE_PARTITIONS,
                new ClusterExaminePartitions.Reply(List.of(result), List.of()));
    }

    @Test
    void failsIfTheRecoveryDoesNotEnd() {
        // Given
        answer(reply(State.PLANNED, Change.UNCHANGED, plan("1", "3")), STEP);

        // When
        var code = cli.inRealTime().withRealTimeouts().run("recover", "--lost", "3", "--timeout", "200ms");

        // Then
        assertEquals(ExitCode.DEADLINE, code);
        assertEquals("", cli.out());
        assertTrue(cli.err().contains("last state: replacing data-0"), cli::err);
    }

    @Test
    void doesNotAcceptALaterPlanThatGivesUpAnotherNode() {
        // Given
        var first = plan("1", "3");
        answer(
                reply(State.PLANNED, Change.UNCHANGED, first),
                reply(State.PLANNED, Change.UNCHANGED, plan("1", "2", "3")),
                RECOVERED);

        // When
        var code = cli.run("recover", "--lost", "3");

        // Then
        assertEquals(ExitCode.REFUSED, code);
        assertEquals(
                new ClusterRecover.Request(false, first),
                node.requests().stream()
                        .filter(ClusterRecover.Request.class::isInstance)
                        .toList()
                        .getLast());
    }

    @Test
    void thePlanSaysThatALearnerBecomesAVoter() {
        // Given
        var plan = new Plan(List.of("4"), List.of("1"), new ClusterRecover.MetadataLog("4", 9, 0, true), List.of());
        answer(reply(State.PLANNED, Change.UNCHANGED, plan));

        // When
        cli.run("recover", "--dry-run");

        // Then
        assertTrue(cli.out().contains("node 4, a learner that becomes a voter"), cli::out);
    }

    @Test
    void reportsNoLossOfAPlanThatWasWithdrawn() {
        // Given
        answer(
                reply(State.PLANNED, Change.UNCHANGED, plan("1", "3")),
                reply(State.WITHDRAWN, Change.UNCHANGED, Plan.NONE),
                RECOVERED);

        // When
        cli.run("recover", "--lost", "3");

        // Then
        assertEquals("unchanged: found nothing to recover\n", cli.out());
        assertEquals(
                new ClusterRecover.Request(false, Plan.NONE), node.requests().getLast());
    }

    @Test
    void aRefusalAfterAStepSaysThatSomethingWasChanged() {
        // Given
        answer(
                reply(State.PLANNED, Change.UNCHANGED, plan("1", "3")),
                STEP,
                reply(State.PLANNED, Change.UNCHANGED, plan("1", "2")));

        // When
        cli.run("recover", "--lost", "3", "-o", "json");

        // Then
        assertTrue(cli.err().contains("\"applied\":\"yes\""), cli::err);
    }

    @Test
    void aPlanWithAnotherSourceOrWithoutOneNeedsANewConfirmation() {
        var accepted = plan("1", "3");

        assertTrue(plan("1", "3").keepsAllOf(accepted));
        assertFalse(plan("2", "3").keepsAllOf(accepted));
        assertFalse(plan(null, "3").keepsAllOf(accepted));
        assertFalse(accepted.keepsAllOf(Plan.NONE));
    }

    @Test
    void damageThatTheSurvivorFindsLaterNeedsANewConfirmation() {
        var damaged = new Plan(
                List.of("1", "2"),
                List.of("3"),
                null,
                List.of(new ClusterRecover.LostDataGroup("data-0", "1", 1, 1, List.of())));

        assertFalse(damaged.keepsAllOf(plan("1", "3")));
        assertTrue(plan("1", "3").keepsAllOf(damaged));
    }

    @Test
    void listsThePartitionsOfApplicationsAndCountsTheIntactOnesOfInternalTopics() {
        // Given
        var group = new ClusterRecover.LostDataGroup(
                "data-0",
                "1",
                6,
                2,
                List.of(
                        new ClusterRecover.PartitionEnd("orders", 0, 7, false, List.of()),
                        new ClusterRecover.PartitionEnd("__consumer_offsets", 0, 1, false, List.of()),
                        new ClusterRecover.PartitionEnd("__consumer_offsets", 1, 2, true, List.of()),
                        new ClusterRecover.PartitionEnd("__consumer_offsets", 2, 3, false, List.of())));

        // When
        var lines = RecoveryText.lines(new Plan(List.of("1"), List.of("2"), null, List.of(group)), List.of());

        // Then
        assertEquals(
                List.of(
                        "surviving nodes: 1",
                        "lost nodes: 2",
                        "data-0: continues from node 1, with 6 partitions",
                        "  __consumer_offsets-1: records from offset 2 on may be lost, and earlier ones too, since"
                                + " this replica is damaged or incomplete",
                        "  orders-0: records from offset 7 on may be lost",
                        "  2 partitions of __consumer_offsets",
                        "  and 2 more, see --dry-run -o json",
                        "  the replicas of 1 of those are damaged or incomplete"),
                lines);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoversTheDataGroupsButFailsIfADamagedPartitionCanNotBeSalvaged(boolean examined) {
        // Given
        var damaged = List.of(new ClusterRecover.Partition("orders", 0));
        answer(
                new Reply(State.PLANNED, Change.UNCHANGED, "", plan("1", "3"), damaged, false, false),
                new Reply(State.RECOVERED, Change.UNCHANGED, "", Plan.NONE, damaged, false, false));
        if (examined) {
            var loss = new ClusterRecoverPartition.Loss(1, List.of(), 0, 0, 0);
            examines(new ClusterRecoverPartition.Reply(Change.CHANGED, true, "orders", 0, loss, List.of()));
        } else {
            node.answer(
                    AdminMethods.CLUSTER_EXAMINE_PARTITIONS,
                    new ClusterExaminePartitions.Reply(
                            List.of(), List.of(AdminError.of(ErrorCode.STORAGE, "input/output error"))));
        }
        node.fail(AdminMethods.CLUSTER_RECOVER_PARTITION, AdminError.of(ErrorCode.STORAGE, "input/output error"));

        // When
        var code = cli.run("recover", "--lost", "3");

        // Then
        assertNotEquals(ExitCode.OK, code);
        assertTrue(node.requests().contains(new ClusterRecover.Request(false, plan("1", "3"))));
        assertTrue(cli.err().contains("a damaged partition is left"), cli::err);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void asksAgainAfterTheMetadataOnlyAboutAPartitionThatItHasNotNamed(int partition, boolean succeeds) {
        // Given
        var plan =
                new Plan(List.of("1"), List.of("2", "3"), new ClusterRecover.MetadataLog("1", 9, 0, false), List.of());
        answer(
                new Reply(
                        State.PLANNED,
                        Change.UNCHANGED,
                        "",
                        plan,
                        List.of(new ClusterRecover.Partition("orders", 0)),
                        false,
                        false),
                new Reply(
                        State.RECOVERED,
                        Change.UNCHANGED,
                        "",
                        Plan.NONE,
                        List.of(new ClusterRecover.Partition("orders", partition)),
                        true,
                        true),
                RECOVERED);
        var loss = new ClusterRecoverPartition.Loss(1, List.of(), 0, 0, 0);
        var result = new ClusterRecoverPartition.Reply(Change.CHANGED, true, "orders", partition, loss, List.of());
        examines(result);
        node.answer(AdminMethods.CLUSTER_RECOVER_PARTITION, result);

        // When: nobody can answer a second question
        var code = cli.run("recover", "--lost", "2,3");

        // Then
        assertEquals(succeeds, code == ExitCode.OK, cli::err);
        assertEquals(
                succeeds,
                node.requests().contains(new ClusterRecoverPartition.Request("orders", partition, false, loss)));
        assertTrue(cli.err().contains("orders-0 has no intact replica"), cli::err);
    }

    @Test
    void doesNotSayUnchangedAfterItHasTakenAStep() {
        // Given
        answer(STEP, RECOVERED);

        // When
        var code = cli.run("recover");

        // Then
        assertEquals(ExitCode.OK, code);
        assertTrue(cli.out().matches("(?s)recovered\n.*cluster verify.*add-voter.*"), cli::out);
    }

    @Test
    void repeatsTheNextStepsUntilTheRecoveryIsAcknowledged() {
        // Given
        answer(new Reply(State.RECOVERED, Change.UNCHANGED, "", Plan.NONE, List.of(), false, true));

        // When
        cli.run("recover");

        // Then
        assertTrue(
                cli.out().matches("(?s)unchanged: already recovered.*stray-.*restart the clients.*--acknowledge.*"),
                cli::out);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namesARestoreOnlyIfTheBackupHasDiscardedRecords(boolean has) {
        // Given
        answer(reply(State.PLANNED, Change.UNCHANGED, plan("1", "3")), RECOVERED);
        backup = () -> new BackupFind.Reply(
                "s3://b", 1000, List.of(), has ? List.of(new BackupFind.Topic("orders", 5, true)) : List.of());

        // When
        cli.run("recover", "--lost", "3");

        // Then
        assertTrue(cli.out().contains(has ? "5 offsets of orders" : "has none of"), cli::out);
        assertEquals(
                has, cli.out().contains("restore-topic s3://b orders --as orders-restored --to 1970-01-01T00:00:01Z"));
        assertEquals(new BackupFind.Request(List.of(), true), node.requests().getLast());
    }

    @Test
    void recoversAlthoughTheBackupCanNotBeRead() {
        // Given
        answer(reply(State.PLANNED, Change.UNCHANGED, plan("1", "3")), RECOVERED);
        backup = () -> {
            throw TakhinException.of(ErrorCode.STORAGE, "access denied");
        };

        // When
        var code = cli.run("recover", "--lost", "3");

        // Then
        assertEquals(ExitCode.OK, code);
        assertTrue(cli.err().contains("could not check which records the backup has: access denied"), cli::err);
    }
}
