package org.apache.ratis.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;

/**
 * Disables Ratis's own metrics, which would update about twenty values for each entry, histograms among them. Nobody
 * reads them: the daemon has its own metrics. Ratis loads this class as a service.
 */
@NullMarked
public final class NoMetrics extends MetricRegistries {

    @Override
    public void clear() {
        // There are no registries.
    }

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        return new Registry(info);
    }

    @Override
    public boolean remove(MetricRegistryInfo key) {
        return true;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.empty();
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.of();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.of();
    }

    @Override
    public void addReporterRegistration(
            Consumer<RatisMetricRegistry> reporter, Consumer<RatisMetricRegistry> stopReporter) {
        throw new UnsupportedOperationException("Ratis's metrics are disabled");
    }

    @Override
    public void enableJmxReporter() {
        throw new UnsupportedOperationException("Ratis's metrics are disabled");
    }

    @Override
    public void enableConsoleReporter(TimeDuration interval) {
        throw new UnsupportedOperationException("Ratis's metrics are disabled");
    }

    private record Registry(MetricRegistryInfo info) implements RatisMetricRegistry {

        private static final Timekeeper.Context UNTIMED = () -> 0;

        @Override
        public Timekeeper timer(String name) {
            return () -> UNTIMED;
        }

        @Override
        public LongCounter counter(String name) {
            return new Uncounted();
        }

        @Override
        public boolean remove(String name) {
            return true;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {
            // Gauges are never read.
        }

        @Override
        public MetricRegistryInfo getMetricRegistryInfo() {
            return info;
        }
    }

    private record Uncounted() implements LongCounter {

        @Override
        public void inc(long n) {
            // Counters are never read.
        }

        @Override
        public void dec(long n) {
            // Counters are never read.
        }

        @Override
        public long getCount() {
            return 0;
        }
    }
}
