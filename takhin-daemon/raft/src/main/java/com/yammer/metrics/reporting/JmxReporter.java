package com.yammer.metrics.reporting;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces the class of this name from Yammer Metrics, with which Kafka's classes register their metrics as JMX beans.
 * This program exposes their values in its own metrics, so nobody reads the beans. Registering the first bean also
 * registers those of the JDK, which takes a twentieth of the start-up time.
 */
@NullMarked
public class JmxReporter {

    private final MetricsRegistry registry;

    /** Registers nothing. */
    public JmxReporter(MetricsRegistry registry) {
        this.registry = registry;
    }

    /** Does nothing. */
    public static void startDefault(MetricsRegistry registry) {
        // No beans, see the class.
    }

    /** Does nothing. */
    public static void shutdownDefault() {
        // No beans, see the class.
    }

    /** The registry passed to the constructor. */
    protected MetricsRegistry getMetricsRegistry() {
        return registry;
    }

    /** Does nothing. */
    public final void start() {
        // No beans, see the class.
    }

    /** Does nothing. */
    public void shutdown() {
        // No beans, see the class.
    }

    /** Does nothing. */
    public void onMetricAdded(MetricName name, Metric metric) {
        // No beans, see the class.
    }

    /** Does nothing. */
    public void onMetricRemoved(MetricName name) {
        // No beans, see the class.
    }
}
