package io.takhin.daemon.kafka.net;

import io.takhin.common.config.Limit;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;

/**
 * Limits the sensors that measure the usage of quotas, by removing those that were idle for the longest time. Kafka
 * keeps each for an hour. A client whose sensors were removed gets new ones, with the quota that applies to it.
 * Thread-safe.
 */
final class RecentSensors {
    @Limit(
            of = "Clients and addresses whose usage is measured, once for each kind of quota",
            value = "the measurement of the longest idle one starts again; its quota still applies")
    static final int CLIENTS_MAX = 10_000;

    private final Metrics metrics;

    /**
     * The sensors of each client, keyed by the name of its first sensor, least recently used first. Guarded by
     * {@code this}.
     */
    private final LinkedHashMap<String, List<Sensor>> byUse = new LinkedHashMap<>(16, 0.75f, true);

    RecentSensors(Metrics metrics) {
        this.metrics = metrics;
    }

    /** Notes a use of the sensors of one client. */
    synchronized void used(Sensor... sensors) {
        byUse.put(sensors[0].name(), List.of(sensors));
        if (byUse.size() > CLIENTS_MAX) {
            byUse.pollFirstEntry().getValue().forEach(sensor -> metrics.removeSensor(sensor.name()));
        }
    }
}
