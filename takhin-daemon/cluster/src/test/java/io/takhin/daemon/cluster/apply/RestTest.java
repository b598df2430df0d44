package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.port.NodeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class RestTest {

    private long nowNanos;

    private final Signals signals = new Signals(new NodeTime() {
        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public Executor after(Duration delay) {
            throw new AssertionError("nothing is scheduled");
        }

        @Override
        public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration timeout) {
            throw new AssertionError("nothing waits");
        }

        @Override
        public <T> T get(CompletableFuture<T> future, Duration timeout) {
            throw new AssertionError("nothing waits");
        }
    });

    @Test
    void aChangeEndsTheRestBeforeListenersRunButAPollDoesNot() {
        // Given
        assertFalse(signals.isAtRest());
        nowNanos += Signals.REST_AFTER.toNanos();
        var seen = new ArrayList<Boolean>();
        var _ = signals.onCluster(() -> seen.add(signals.isAtRest()));

        // When
        signals.clusterPolled();
        signals.clusterChanged();

        // Then
        assertEquals(List.of(true, false), seen);
    }

    @Test
    void aLastingProblemPreventsTheRest() {
        // Given
        nowNanos += Signals.REST_AFTER.toNanos();

        // When
        signals.unsettled();
        nowNanos += Signals.REST_AFTER.toNanos() - 1;

        // Then
        assertFalse(signals.isAtRest());
        nowNanos++;
        assertTrue(signals.isAtRest());
    }
}
