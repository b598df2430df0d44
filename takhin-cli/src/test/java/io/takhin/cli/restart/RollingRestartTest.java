package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.restart.FakeNodes.Phase;
import io.takhin.cli.restart.FakeOperator.Effect;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RollingRestartTest {

    private static final RestartRequest PLAIN = FakeOperator.request(false, List.of(), Optional.empty());
    private static final RestartRequest WITH_UNDO = FakeOperator.request(true, List.of(), Optional.empty());

    private final FakeNodes cluster = new FakeNodes(3);
    private final FakeOperator operator = new FakeOperator(cluster, "a");

    @Test
    void takesTheLeaderLastAndMovesItsLeadershipFirst() throws IOException {
        // Given
        cluster.leader = "2";

        // When
        var end = operator.run(PLAIN);

        // Then
        assertTrue(end.isSuccess(), end::message);
        assertEquals(List.of("new 1", "new 3", "new 2"), operator.commands);
        assertEquals("1", cluster.leader);
        assertEquals(List.of(), operator.outages);
    }

    @ParameterizedTest
    @CsvSource({
        "NOTHING, 'the command has succeeded, but has not restarted node 3'",
        "FAIL_AT_ONCE, the command for node 3 has exited with status 255",
        "HANG, the command for node 3 timed out after 10s",
        "PROGRAM_EXITS, 'node 3 has not returned within 10s: node 3 is unreachable'",
        "CRASH_AFTER_RETURN, 'node 3 has not returned within 10s: node 3 is unreachable'",
        "NEVER_IN_SYNC, 'node 3 has not returned within 10s: node 3 has replicas that are not in sync'"
    })
    void stopsAtTheFirstNodeThatFails(Effect effect, String message) throws IOException {
        // Given
        operator.effects = (_, id) -> id.equals("3") ? effect : Effect.RESTART;

        // When
        var end = operator.run(PLAIN);

        // Then
        assertEquals(message, end.message());
        assertEquals(List.of("new 2", "new 3"), operator.commands);
    }

    @Test
    void doesNotSucceedIfSomebodyHasTakenAFinishedNodeBack() throws IOException {
        // Given
        operator.effects = (_, id) -> {
            if (id.equals("1")) {
                cluster.node("2").version = FakeNodes.OLD;
            }
            return Effect.RESTART;
        };

        // When
        var end = operator.run(PLAIN);

        // Then
        assertFalse(end.isSuccess());
        assertTrue(end.message().contains("node 2 runs version " + FakeNodes.OLD), end::message);
    }

    @Test
    void doesNotTakeAStepOfTheNodesClockForARestart() throws IOException {
        // Given
        operator.effects = (_, _) -> Effect.NOTHING;
        cluster.after(
                2_000,
                () -> cluster.node("2").clockOffsetMs = Duration.ofDays(1).toMillis());

        // When
        var end = operator.run(PLAIN);

        // Then
        assertEquals("the command has succeeded, but has not restarted node 2", end.message());
    }

    @Test
    void repeatingACompleteUpgradeTakesNoNodeBack() throws IOException {
        // Given
        operator.effects = (_, _) -> Effect.INSTALL;
        cluster.nodes.forEach(node -> node.version = FakeNodes.NEW);

        // When
        var end = operator.run(WITH_UNDO);

        // Then
        assertFalse(end.isSuccess());
        assertEquals(List.of("new 2"), operator.commands);
    }

    @Test
    void skipsNodesWithTheWantedVersion() throws IOException {
        // Given
        cluster.node("2").version = FakeNodes.NEW;

        // When
        var end = operator.run(FakeOperator.request(false, List.of(), Optional.of(FakeNodes.NEW)));

        // Then
        assertTrue(end.isSuccess(), end::message);
        assertEquals(List.of("new 3", "new 1"), operator.commands);
    }

    @Test
    void takesANodeBackThatReturnsWithAnotherVersion() throws IOException {
        // When
        var end = operator.run(FakeOperator.request(true, List.of(), Optional.of("3.0")));

        // Then
        assertEquals("node 2 runs version 2.0 instead of 3.0", end.message());
        assertEquals(List.of("new 2", "old 2"), operator.commands);
    }

    @ParameterizedTest
    @CsvSource({"DOWN, is unreachable", "STARTING, is starting", "LAGGING, has replicas that are not in sync"})
    void refusesToBeginWhileANodeIsNotWell(Phase phase, String problem) throws IOException {
        // Given
        cluster.node("3").phase = phase;

        // When
        var end = operator.run(PLAIN);

        // Then
        assertEquals("|REFUSED: the cluster can't spare node 3: node 3 " + problem, end.message());
        assertEquals(List.of(), operator.commands);
    }

    @Test
    void beginsWithANamedNodeThatIsDown() throws IOException {
        // Given
        cluster.stop(cluster.node("3"));

        // When
        var end = operator.run(FakeOperator.request(false, List.of("2", "3"), Optional.empty()));

        // Then
        assertTrue(end.isSuccess(), end::message);
        assertEquals(List.of("new 3", "new 2"), operator.commands);
    }

    @Test
    void continuesAfterAnotherRunWasRefused() throws IOException {
        // Given
        operator.effects = (_, id) -> id.equals("3") ? Effect.PROGRAM_EXITS : Effect.RESTART;
        operator.run(PLAIN);
        operator.effects = (_, _) -> Effect.RESTART;
        var refused = operator.run(FakeOperator.request(false, List.of("2"), Optional.empty()));

        // When
        var end = operator.run(PLAIN);

        // Then
        assertEquals(
                "start node 3, or run the command for it alone with --node 3",
                refused.error().orElseThrow().error().hint());
        assertTrue(end.isSuccess(), end::message);
        assertEquals(List.of("new 2", "new 3", "new 3", "new 1"), operator.commands);
    }

    @Test
    void findsTheNodeThatACommandHasRestartedInsteadOfItsOwn() throws IOException {
        // Given
        cluster.advance(60_000);
        long beganMs = cluster.nowMs();
        operator.effects = (_, _) -> Effect.NOTHING;
        cluster.after(2_000, () -> cluster.start(cluster.node("3"), FakeNodes.NEW, Phase.WELL, 1_000));

        // When
        var end = operator.run(PLAIN);

        // Then
        var others = RestartPlanner.outOfTurn(
                end.journal(),
                cluster.nowMs() - beganMs,
                id -> OptionalLong.of(operator.process(id).uptimeMs()));
        assertEquals(List.of("3"), others.stream().map(Journal.Node::id).toList());
    }

    @Test
    void refusesAnUnknownNode() {
        // When
        var error = assertThrows(
                TakhinException.class, () -> operator.run(FakeOperator.request(false, List.of("9"), Optional.empty())));

        // Then
        assertEquals(ErrorCode.NOT_FOUND, error.error().code());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, only one voter", "2, 3, two voters", "3, 1, 'with too few replicas: orders'"})
    void asksOnceIfClientsWillNotice(int nodes, int replicationFactor, String reason) throws IOException {
        // Given
        var small = new FakeNodes(nodes);
        small.replicationFactor = replicationFactor;
        var declining = new FakeOperator(small, "a");
        var confirming = new FakeOperator(small, "b");
        confirming.confirms = true;

        // When
        var declined = declining.run(PLAIN);
        var confirmed = confirming.run(PLAIN);

        // Then
        assertEquals("|REFUSED: not confirmed", declined.message());
        assertEquals(List.of(), declining.commands);
        assertTrue(confirmed.isSuccess(), confirmed::message);
        assertEquals(1, confirming.outages.size());
        assertTrue(confirming.outages.getFirst().contains(reason), confirming.outages::toString);
    }

    @Test
    void takesNothingBackWhileAnUnchangedNodeIsDown() throws IOException {
        // Given
        var five = new FakeNodes(5);
        var ofFive = new FakeOperator(five, "a");
        five.after(5_000, () -> five.stop(five.node("5")));

        // When
        var end = ofFive.run(WITH_UNDO);

        // Then
        assertEquals("|REFUSED: the cluster can't spare node 3: node 5 is unreachable", end.message());
        assertEquals(List.of("new 2"), ofFive.commands);
    }

    @Test
    void takesBackANodeThatFailsAfterItsReturn() throws IOException {
        // Given
        var five = new FakeNodes(5);
        var ofFive = new FakeOperator(five, "a");
        five.after(12_000, () -> five.stop(five.node("2")));

        // When
        var end = ofFive.run(WITH_UNDO);

        // Then
        assertEquals("node 2 has failed after its restart: node 2 is unreachable", end.message());
        assertEquals(List.of("new 2", "new 3", "old 2", "old 3"), ofFive.commands);
    }

    @Test
    void takesBackTheNodeThatItTalksTo() throws IOException {
        // Given
        operator.effects = (program, id) -> (program + id).equals("new1") ? Effect.PROGRAM_EXITS : Effect.RESTART;

        // When
        var end = operator.run(WITH_UNDO);

        // Then
        assertTrue(end.isUndone(), end::message);
        assertEquals(List.of("new 2", "new 3", "new 1", "old 1", "old 3", "old 2"), operator.commands);
    }

    @Test
    void takesNoNodeBackAfterTheFeatureLevelWasRaised() throws IOException {
        // Given
        operator.effects = (_, id) -> {
            cluster.featureLevel = id.equals("1") ? 2 : 1;
            return id.equals("1") ? Effect.NEVER_IN_SYNC : Effect.RESTART;
        };

        // When
        var end = operator.run(WITH_UNDO);

        // Then
        assertTrue(end.message().contains("can't be taken back: takhin cluster upgrade"), end::message);
        assertEquals(List.of("new 2", "new 3", "new 1"), operator.commands);
    }

    @Test
    void anotherOperatorIsRefusedUntilTheLeaseOfAKilledRunExpires() throws IOException {
        // Given
        var rival = new FakeOperator(cluster, "b");
        operator.isKilled = () -> !operator.commands.isEmpty();
        operator.run(PLAIN);
        cluster.advance(30_000);

        // When
        var early = rival.run(PLAIN);
        cluster.advance(120_000);
        var late = rival.run(PLAIN);

        // Then
        assertEquals(ErrorCode.CONFLICT, early.error().orElseThrow().error().code());
        assertTrue(late.isSuccess(), late::message);
        assertEquals(List.of(), List.copyOf(cluster.quotas.keySet()));
    }

    @ParameterizedTest
    @CsvSource({"23, 2", "25, 3"})
    void continuesOnlyWithinADay(int hours, int commands) throws IOException {
        // Given
        operator.effects = (_, id) -> id.equals("3") ? Effect.FAIL_AT_ONCE : Effect.RESTART;
        operator.run(PLAIN);
        operator.commands.clear();
        operator.effects = (_, _) -> Effect.RESTART;
        cluster.advance(Duration.ofHours(hours).toMillis());

        // When
        var end = operator.run(PLAIN);

        // Then
        assertTrue(end.isSuccess(), end::message);
        assertEquals(commands, operator.commands.size());
    }
}
