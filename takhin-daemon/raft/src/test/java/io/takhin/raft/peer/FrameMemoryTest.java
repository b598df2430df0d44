package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.net.BytePool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FrameMemoryTest {

    private static final int LARGE = 64 << 10;

    private final FrameMemory memory = new FrameMemory(new BytePool("test", 2 * LARGE));

    @Test
    void smallFramesGetThroughWhenThePoolIsExhausted() throws Exception {
        // Given
        var large = memory.connection();
        for (int i = 0; i < 3; i++) {
            large.charge().add(LARGE);
        }
        assertEquals(2 * LARGE, memory.usedBytes());

        // When: an acknowledgement arrives on another connection
        var small = memory.connection().charge();
        small.add(100);

        // Then
        small.release();
        assertEquals(2 * LARGE, memory.usedBytes());
    }

    @Test
    void oneIncompleteFrameAtATimeExceedsThePool() throws Exception {
        // Given: two incomplete frames and a complete one that use the whole pool
        var first = memory.connection().charge();
        var second = memory.connection().charge();
        first.add(LARGE);
        second.add(LARGE);

        // When
        first.add(LARGE);
        first.add(LARGE);
        var waiting = CompletableFuture.runAsync(() -> add(second, LARGE));

        // Then
        assertFalse(waiting.isDone());
        first.release();
        waiting.get(20, TimeUnit.SECONDS);
        second.release();
        second.release();
        assertEquals(0, memory.usedBytes());
    }

    private static void add(FrameMemory.Charge charge, int bytes) {
        try {
            charge.add(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
