package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class InFlightRequestsTest {

    private final InFlightRequests inFlight = new InFlightRequests();

    @Test
    void goesBackToTheFirstThatWasNotAnswered() {
        // Given
        var first = add(1, 10);
        add(2, 11);
        var third = add(3, 12);
        inFlight.remove(first);

        // When: the last of three fails
        inFlight.failed(third, Optional.empty());

        // Then
        assertEquals(Optional.of(new InFlightRequests.Failure(11, Optional.empty(), false)), inFlight.failure());
    }

    @Test
    void keepsTheFirstFailureUntilAllIsSentAgain() {
        // Given
        var first = add(1, 10);
        var second = add(2, 11);

        // When
        inFlight.failed(first, Optional.of(4L));
        inFlight.failed(second, Optional.empty());

        // Then
        assertEquals(Optional.of(new InFlightRequests.Failure(10, Optional.of(4L), false)), inFlight.failure());
        inFlight.clear();
        assertTrue(inFlight.failure().isEmpty());
        assertTrue(inFlight.isEmpty());
    }

    @Test
    void doesNotCareForWhatIsNoLongerWaitedFor() {
        // Given
        var old = add(1, 10);
        inFlight.clear();

        // When
        inFlight.failed(old, Optional.of(4L));

        // Then
        assertTrue(inFlight.failure().isEmpty());
    }

    @Test
    void takesNextIndexFromAHeartbeatOnlyWhileNoEntriesAreInFlight() {
        // Given
        var heartbeat = new InFlightRequests.Sent(7, -1, -1, Timestamp.currentTime());

        // When, then: lost heartbeats say nothing about entries
        inFlight.failed(heartbeat, Optional.empty());
        assertTrue(inFlight.failure().isEmpty());

        // When, then: entries say more
        add(8, 20);
        inFlight.failed(heartbeat, Optional.of(4L));
        assertTrue(inFlight.failure().isEmpty());

        // When, then
        inFlight.clear();
        inFlight.failed(heartbeat, Optional.of(4L));
        assertEquals(Optional.of(4L), inFlight.failure().orElseThrow().nextIndex());
    }

    private InFlightRequests.Sent add(long call, long index) {
        var sent = new InFlightRequests.Sent(call, index, -1, Timestamp.currentTime());
        inFlight.add(sent);
        return sent;
    }
}
