package io.takhin.daemon.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.port.NodeTime;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderWaitTest {

    private static final Outcome<String> REFUSAL = Outcome.reject(Reason.NOT_LEADER, "led elsewhere");

    private final AtomicReference<OptionalInt> leader = new AtomicReference<>(OptionalInt.empty());
    private final LeaderWait leaderWait = new LeaderWait(1, leader::get, NodeTime.SYSTEM);

    private CompletableFuture<Outcome<String>> awaited(Outcome<String> answer) {
        return leaderWait.awaited(CompletableFuture.completedFuture(answer));
    }

    @Test
    void aRefusalWaitsUntilTheNextLeaderIsKnown() {
        // Given
        var answer = awaited(REFUSAL);
        leaderWait.follows();
        assertFalse(answer.isDone());
        // When
        leader.set(OptionalInt.of(2));
        leaderWait.follows();
        // Then
        assertSame(REFUSAL, answer.join());
    }

    @Test
    void aRefusalOfALeaderThatIsAboutToStepDownWaitsToo() {
        // Given
        leader.set(OptionalInt.of(1));
        var answer = awaited(REFUSAL);
        leaderWait.follows();
        assertFalse(answer.isDone());
        // When
        leader.set(OptionalInt.of(3));
        leaderWait.follows();
        // Then
        assertSame(REFUSAL, answer.join());
    }

    @Test
    void otherAnswersAndRefusalsThatCanNameTheLeaderDoNotWait() {
        assertTrue(awaited(Outcome.done("appended")).isDone());
        assertTrue(awaited(Outcome.reject(Reason.STORAGE_FULL, "full")).isDone());
        leader.set(OptionalInt.of(2));
        assertTrue(awaited(REFUSAL).isDone());
    }

    @Test
    void noRefusalWaitsForever() throws Exception {
        assertEquals(REFUSAL, awaited(REFUSAL).get(30, TimeUnit.SECONDS));
    }

    @Test
    void whoAsksForTheLeaderWaitsForAnElection() {
        // Given
        var elected = leaderWait.elected();
        leaderWait.follows();
        assertFalse(elected.isDone());
        // When
        leaderWait.leads();
        // Then
        assertEquals(true, elected.join());
        leader.set(OptionalInt.of(1));
        assertTrue(leaderWait.elected().isDone());
    }

    @Test
    void onlyTheFirstWaitForALeaderThatDoesNotCome() throws Exception {
        // Given
        assertEquals(false, leaderWait.elected().get(30, TimeUnit.SECONDS));
        // When, then
        assertTrue(leaderWait.elected().isDone());
        // When a leader is elected and lost again
        leaderWait.leads();
        assertFalse(leaderWait.elected().isDone());
    }
}
