package org.apache.ratis.metrics;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import org.junit.jupiter.api.Test;

class NoMetricsTest {

    @Test
    void ratisLoadsItAndGetsMetricsThatStoreNothing() {
        // Given
        var registries = MetricRegistries.global();
        var info = new MetricRegistryInfo("n1", "ratis", "log_worker", "for a test");

        // When
        var registry = registries.create(info);
        registry.counter("written").inc(5);
        var timed = registry.timer("flush").time();

        // Then
        assertInstanceOf(NoMetrics.class, registries);
        assertEquals(info, registry.getMetricRegistryInfo());
        assertEquals(0, registry.counter("written").getCount());
        assertEquals(0, timed.stop());
        assertDoesNotThrow(() -> registry.gauge("size", () -> () -> 1));
    }
}
