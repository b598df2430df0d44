package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.BytePool;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {

    private static final int BYTES_MAX = 80 << 20;
    private static final int MIB = 1 << 20;

    private final RequestMemory memory = new RequestMemory(BYTES_MAX, new BytePool("large", 1 << 20));
    private final RequestMemory.Usage one = memory.ofAddress();
    private final RequestMemory.Usage other = memory.ofAddress();

    @Test
    void leavesHalfOfTheMemoryToOtherAddresses() {
        // Given
        assertTrue(memory.share(one).tryAdd(40 * MIB));
        assertTrue(memory.share(one).tryAdd(MIB), "one request may exceed the limit");

        // When, then
        assertFalse(memory.share(one).tryAdd(MIB));
        assertTrue(memory.share(other).tryAdd(39 * MIB));
        assertTrue(memory.isShort(one));
        assertFalse(memory.isShort(other));
    }

    @Test
    void oneRequestAtATimeExceedsTheLimitWhileItArrives() {
        // Given
        assertTrue(memory.share(one).tryAdd(40 * MIB));
        var first = memory.share(one);
        assertTrue(first.tryAdd(10 * MIB));
        var second = memory.share(one);
        assertFalse(second.tryAdd(10 * MIB));

        // When it has been parsed, and waits for its response
        first.remove(10 * MIB - 100);
        first.complete();

        // Then
        assertFalse(second.tryAdd(10 * MIB), "the limit is still exceeded");
        first.remove(100);
        first.complete();
        assertTrue(second.tryAdd(10 * MIB));
    }

    @Test
    void aSmallerLimitAlsoAppliesToConnectedAddresses() {
        // Given
        assertTrue(memory.share(one).tryAdd(20 * MIB));

        // When
        memory.resize(40 * MIB);

        // Then
        assertTrue(memory.share(one).tryAdd(MIB), "one request may exceed the limit");
        assertFalse(memory.share(one).tryAdd(MIB));
        assertEquals(19 * MIB, memory.free());
    }

    @Test
    void hasMemoryLeftForSmallRequests() {
        // Given
        assertTrue(memory.share(one).tryAdd(BYTES_MAX));
        assertTrue(memory.share(one).tryAdd(MIB));
        assertFalse(memory.share(one).tryAdd(MIB));

        // When
        var small = memory.share(one);

        // Then
        assertTrue(small.tryAdd(1000));
        small.close();
        assertEquals(-MIB, memory.free());
    }

    @Test
    void theOldestRequestOfAConnectionGetsMemoryWhenLaterOnesHoldTheReserve() {
        // Given
        assertTrue(memory.share(one).tryAdd(BYTES_MAX));
        var oldest = memory.share(one);
        for (var later = oldest.next(); later.tryAdd(1000); ) {
            later = later.next();
        }

        // When, then
        assertTrue(oldest.tryAdd(1000));
    }
}
