package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.net.BytePool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReplyMemoryTest {

    private static final int REPLY_BYTES = 1 << 20;

    private final BytePool pool = new BytePool("admin-requests", 10L << 20);
    private final ReplyMemory replies = new ReplyMemory();

    @Test
    void reservesWhatTheReplyBeforeTook() throws Exception {
        // Given
        replies.built("topicList", REPLY_BYTES);
        // When
        try (var memory = pool.arrival()) {
            replies.reserve("topicList", memory);
            // Then
            assertEquals(4L * REPLY_BYTES, pool.usedBytes());
        }
        assertEquals(0, pool.usedBytes());
    }

    @Test
    void reservesNothingForRequestsThatWaitForRecords() throws Exception {
        // Given
        replies.built(AdminMethods.RECORD_READ.name(), REPLY_BYTES);
        // When
        try (var memory = pool.arrival()) {
            long reserved = replies.reserve(AdminMethods.RECORD_READ.name(), memory);
            // Then
            assertEquals(0, reserved);
            assertEquals(0, pool.usedBytes());
        }
    }

    @Test
    void makesAFurtherReplyWaitWhileThePoolIsFull() throws Exception {
        // Given: two fit, and one may exceed the pool
        replies.built("topicList", REPLY_BYTES);
        var reserved = new AtomicBoolean();
        var started = new CountDownLatch(1);
        Thread waiting;
        try (var first = pool.arrival();
                var second = pool.arrival();
                var beyond = pool.arrival()) {
            replies.reserve("topicList", first);
            replies.reserve("topicList", second);
            replies.reserve("topicList", beyond);
            // When
            waiting = Thread.ofVirtual().start(() -> {
                try (var fourth = pool.arrival()) {
                    started.countDown();
                    replies.reserve("topicList", fourth);
                    reserved.set(true);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            started.await();
            assertFalse(waiting.join(Duration.ofMillis(100)));
            // Then
            assertFalse(reserved.get());
        }
        waiting.join();
        assertTrue(reserved.get());
    }

    @Test
    void countsAReplyThatIsLargerThanExpected() throws Exception {
        // Given
        var reply = List.of("x".repeat(REPLY_BYTES));
        try (var memory = pool.arrival()) {
            long reserved = replies.reserve("groupDescribe", memory);
            // When
            int size = replies.json("groupDescribe", reply, reserved, memory).length;
            // Then
            assertEquals(0, reserved);
            assertTrue(pool.usedBytes() >= 2L * size, "counted: " + pool.usedBytes());
        }
        assertEquals(0, pool.usedBytes());
    }

    @Test
    void forgetsALargeReplyAfterSmallOnes() throws Exception {
        // Given
        replies.built("topicList", REPLY_BYTES);
        // When
        for (int i = 0; i < 30; i++) {
            replies.built("topicList", 100);
        }
        // Then
        try (var memory = pool.arrival()) {
            replies.reserve("topicList", memory);
            assertEquals(0, pool.usedBytes());
        }
    }
}
