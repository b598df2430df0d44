package io.takhin.daemon.cluster.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingPartitionsTest {

    private static final Rejection FULL = new Rejection(Rejection.Reason.POLICY_VIOLATION, "full");

    private int created;
    private int nodes = 1;
    private final PendingPartitions pending =
            new PendingPartitions((more, _) -> Optional.of(FULL).filter(_ -> created + more > 10), () -> nodes);
    private final List<CompletableFuture<Outcome<Boolean>>> started = new ArrayList<>();

    private CompletableFuture<Outcome<Boolean>> create(int partitions) {
        return pending.admit(partitions, 3, () -> {
            started.add(new CompletableFuture<>());
            return started.getLast();
        });
    }

    @Test
    void refusesARequestThatDoesNotFitBesideOneInFlight() {
        // Given
        var _ = create(6);
        var second = create(6);
        assertFalse(second.isDone());

        // When
        created = 6;
        started.getFirst().complete(Outcome.done(true));

        // Then
        assertInstanceOf(Outcome.Rejected.class, second.resultNow());
        assertEquals(1, started.size());
    }

    @Test
    void leavesRoomForTheRequestsOfOtherNodes() {
        // Given
        nodes = 3;

        // When
        var _ = create(2);
        var _ = create(1);
        var _ = create(1);

        // Then
        assertEquals(2, started.size());
    }

    @Test
    void startsAWaitingRequestIfTheOneInFlightFails() {
        // Given
        var _ = create(6);
        var _ = create(4);
        var _ = create(6);
        assertEquals(2, started.size());

        // When
        started.get(0).completeExceptionally(new IllegalStateException());
        created = 4;
        started.get(1).complete(Outcome.done(true));

        // Then
        assertEquals(3, started.size());
    }
}
