package io.takhin.daemon.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.BytePool;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void leavesATenthOfTheHeapToTheNodeItself(boolean tls, boolean mirrors) {
        // Given
        var budget = new MemoryBudget(1000 * MIB, tls);

        // When
        long all = Arrays.stream(MemoryShare.values())
                .mapToLong(share -> budget.bytes(share, mirrors))
                .sum();

        // Then
        assertTrue(all <= 900 * MIB, all + " bytes");
    }

    @Test
    void givesAPoolWhatIsWantedOrWhatTheHeapAllows() {
        // Given
        var budget = new MemoryBudget(1000 * MIB, false);

        // When
        var small = budget.pool(MemoryShare.PRODUCE_STREAMS, 16 * MIB);
        var large = budget.pool(MemoryShare.CONSUME_STREAMS, 10_000 * MIB);

        // Then
        assertEquals(16 * MIB, small.bytesMax());
        assertTrue(Math.abs(30 * MIB - large.bytesMax()) < 1000, () -> large.bytesMax() + " bytes");
    }

    @Test
    void givesEachShareOutOnce() {
        // Given
        var budget = new MemoryBudget(1000 * MIB, false);
        budget.pool(MemoryShare.PRODUCE_STREAMS, MIB);

        // Then
        assertThrows(IllegalStateException.class, () -> budget.pool(MemoryShare.PRODUCE_STREAMS, MIB));
    }

    @Test
    void showsEveryPool() {
        // Given
        var budget = new MemoryBudget(1000 * MIB, false);
        assertTrue(budget.pool(MemoryShare.PRODUCE_STREAMS, MIB).tryReserve(64));
        budget.show(MemoryShare.KAFKA_REQUESTS, () -> 2 * MIB, () -> 7);

        // Then
        assertEquals(
                List.of(
                        new BytePool.Usage("large-batches", 0, 200 * MIB, 0),
                        new BytePool.Usage("produce-streams", 64, MIB, 0),
                        new BytePool.Usage("kafka-requests", 7, 2 * MIB, 0)),
                budget.usage());
    }
}
