package io.takhin.daemon.registry.validation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {

    @Test
    void aTopicWithEndlessChecksLetsAnotherOneGoFirst() throws InterruptedException {
        // Given: more checks than there are cores, none of which ends by itself
        var turns = new Turns();
        var done = new AtomicBoolean();
        var running = new CountDownLatch(1);
        var ended = new AtomicInteger();
        var threads = IntStream.range(0, 8)
                .mapToObj(_ -> Thread.ofPlatform().start(() -> {
                    try (var turn = turns.take(new TopicId(1, 1))) {
                        running.countDown();
                        while (!done.get()) {
                            turn.next();
                        }
                    } finally {
                        ended.incrementAndGet();
                    }
                }))
                .toList();
        running.await();

        // Then
        try (var _ = turns.take(new TopicId(2, 2))) {
            assertEquals(0, ended.get());
        } finally {
            done.set(true);
        }
        for (var thread : threads) {
            thread.join();
        }
    }

    @Test
    void aCheckThatNeverYieldsDoesNotStopOtherTopics() {
        var turns = new Turns();
        var taken = IntStream.range(0, 5)
                .mapToObj(topic -> turns.take(new TopicId(1, topic)))
                .toList();

        assertEquals(5, taken.size());
        taken.forEach(Turns.Turn::close);
    }
}
