package io.takhin.daemon.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class CpuSaturationTest {

    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    private double load = 1;
    private long nowNanos;
    private final CpuSaturation cpu = new CpuSaturation(() -> load, background::add, () -> nowNanos);

    @Test
    void measuresInTheBackgroundOnceInEachInterval() {
        // When
        assertFalse(cpu.isSaturated());
        background.remove().run();

        // Then
        assertTrue(cpu.isSaturated());
        assertEquals(0, background.size());

        // When
        load = 0.5;
        nowNanos += CpuSaturation.INTERVAL_NANOS;
        var _ = cpu.isSaturated();
        background.remove().run();

        // Then
        assertFalse(cpu.isSaturated());
    }

    @Test
    void anOldMeasurementDoesNotCount() {
        // Given
        var _ = cpu.isSaturated();
        background.remove().run();

        // When
        nowNanos += 10 * CpuSaturation.INTERVAL_NANOS;

        // Then
        assertFalse(cpu.isSaturated());
    }
}
