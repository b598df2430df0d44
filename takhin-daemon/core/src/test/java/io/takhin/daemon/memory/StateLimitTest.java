package io.takhin.daemon.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.BytePool;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StateLimitTest {

    private final AtomicLong used = new AtomicLong();
    private final StateLimit limit = new StateLimit("group-state", 1000);

    @BeforeEach
    void count() {
        limit.count(used::get, () -> 1);
    }

    @Test
    void keepsAFifthForExistingOwners() {
        // Given
        used.set(790);

        // Then
        assertTrue(limit.allows(10, true));
        assertFalse(limit.allows(11, true));
        assertTrue(limit.allows(210, false));
        assertFalse(limit.allows(211, false));
    }

    @Test
    void limitsOneOwnerOnceMoreThanHalfIsUsed() {
        // Given
        used.set(590);

        // Then
        assertTrue(limit.allowsOwner(10, () -> 590));
        assertFalse(limit.allowsOwner(11, () -> 590));
        assertTrue(limit.allowsOwner(11, () -> 489));
        assertFalse(limit.allowsOwner(11, () -> 490));
    }

    @Test
    void leavesAPartToOtherNodes() {
        // When
        limit.count(used::get, () -> 0.5);

        // Then
        assertEquals(500, limit.bytesMax());
        assertTrue(limit.allows(500, false));
        assertFalse(limit.allows(501, false));
    }

    @Test
    void warnsBeforeItRefusesAnything() {
        // Given
        used.set(700);
        boolean early = limit.warning().isPresent();

        // When
        used.set(701);

        // Then
        assertFalse(early);
        assertTrue(limit.allows(50, true));
        assertTrue(limit.warning().orElseThrow().startsWith("group-state uses 701 of 1000 bytes"));
    }

    @Test
    void isSilentWhileANodeLosesItsLastPart() {
        // When
        limit.count(() -> 700, () -> 0);

        // Then
        assertTrue(limit.warning().isEmpty());
    }

    @Test
    void warnsWhileAPartIsNotLoaded() {
        // Given
        limit.notLoaded("state-7");
        var while7 = limit.warning();

        // When
        limit.loaded("state-7");

        // Then
        assertTrue(while7.orElseThrow().startsWith("state-7 is not loaded"));
        assertTrue(limit.warning().isEmpty());
    }

    @Test
    void countsRefusals() {
        // When
        limit.refused("a");
        limit.refused("b");

        // Then
        assertEquals(new BytePool.Usage("group-state", 0, 1000, 2), limit.usage());
    }

    @Test
    void idleStateExpiresSoonerTheFullerTheLimitIs() {
        // Given
        var inUse = new AtomicLong();
        var sliding = new StateLimit("transaction-state", 1000);
        sliding.count(inUse::get, () -> 1);

        // When
        var minutes = Stream.of(500, 550, 650, 700, 2000).map(bytes -> {
            inUse.set(bytes);
            return sliding.slidingExpiry(Duration.ofDays(1)).toMinutes();
        });

        // Then
        assertEquals(List.of(1440L, 15L, 7L, 5L, 5L), minutes.toList());
    }
}
