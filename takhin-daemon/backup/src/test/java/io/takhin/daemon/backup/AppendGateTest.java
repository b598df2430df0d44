package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AppendGateTest {

    private final AppendGate gate = new AppendGate();
    private final List<String> started = new CopyOnWriteArrayList<>();

    private CompletableFuture<String> append(String name, CompletableFuture<String> result) {
        return gate.pass(() -> {
            started.add(name);
            return result;
        });
    }

    @Test
    void waitsForAppendsInFlightAndDelaysLaterOnesInOrder() {
        // Given
        var inFlight = new CompletableFuture<String>();
        var _ = append("first", inFlight);

        // When
        var drained = gate.hold(60_000);
        var second = append("second", CompletableFuture.completedFuture("2"));
        var _ = append("third", CompletableFuture.completedFuture("3"));

        // Then
        assertFalse(drained.isDone());
        inFlight.complete("1");
        assertTrue(drained.isDone());
        assertEquals(List.of("first"), started);
        gate.release();
        assertEquals(List.of("first", "second", "third"), started);
        assertEquals("2", second.getNow(""));
    }

    @Test
    void endsADelayThatNobodyReleases() throws Exception {
        // When
        var _ = gate.hold(10);

        // Then
        assertEquals(
                "1", append("first", CompletableFuture.completedFuture("1")).get(30, TimeUnit.SECONDS));
    }
}
