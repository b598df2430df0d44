package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.RecordedFaults;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RaftEventsTest {

    private final RaftGroupIds ids = new RaftGroupIds("cluster", 1);
    private final RecordedFaults faults = new RecordedFaults();
    private final Queue<Runnable> later = new ArrayDeque<>();

    private RaftEvents events() {
        return new RaftEvents(faults, ids, new NodeTime() {
            @Override
            public long nanoTime() {
                return 0;
            }

            @Override
            public Executor after(Duration delay) {
                return later::add;
            }

            @Override
            public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
                    CompletableFuture<T> future, @Nullable T value, Duration timeout) {
                throw new UnsupportedOperationException();
            }

            @Override
            public <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout) {
                throw new UnsupportedOperationException();
            }
        });
    }

    @Test
    void aNodeThatAGroupLetsGoHasTimeToHearOfItsRemoval() {
        // Given
        var events = events();
        // When
        events.excluded(ids.metadata());
        // Then
        faults.assertNoBug();
        later.remove().run();
        assertThrows(AssertionError.class, faults::assertNoBug);
    }

    @Test
    void aNodeThatClosesIsNoFault() {
        // Given
        var events = events();
        events.excluded(ids.metadata());
        // When
        events.closing();
        events.stopped(ids.metadata());
        later.remove().run();
        // Then
        faults.assertNoBug();
    }

    @Test
    void groupsThatAllStopAreAFaultAtOnce() {
        events().stopped(ids.metadata());

        assertThrows(AssertionError.class, faults::assertNoBug);
    }
}
