package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SignalsTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 3);

    private final Signals signals = new Signals();
    private final AtomicInteger received = new AtomicInteger();

    @Test
    void whoSubscribedHearsOfItsPartitionUntilItCloses() {
        // Given
        var subscription = signals.subscribe(PARTITION, received::incrementAndGet);
        // When
        signals.fire(PARTITION);
        signals.fire(new PartitionId(new TopicId(1, 2), 4));
        subscription.close();
        signals.fire(PARTITION);
        // Then
        assertEquals(1, received.get());
    }

    @Test
    void whoSubscribesWhileTheLastBeforeClosesHearsAsWell() throws Exception {
        try (var executor = Executors.newSingleThreadExecutor()) {
            for (int i = 0; i < 2_000; i++) {
                // Given
                var before = signals.subscribe(PARTITION, () -> {});
                var ready = new AtomicInteger();
                received.set(0);
                // When
                var closed = executor.submit(() -> {
                    meet(ready);
                    before.close();
                });
                meet(ready);
                var subscription = signals.subscribe(PARTITION, received::incrementAndGet);
                closed.get(30, TimeUnit.SECONDS);
                signals.fire(PARTITION);
                // Then
                assertEquals(1, received.get(), "round " + i);
                subscription.close();
            }
        }
    }

    private static void meet(AtomicInteger ready) {
        ready.incrementAndGet();
        while (ready.get() < 2) {
            Thread.onSpinWait();
        }
    }
}
