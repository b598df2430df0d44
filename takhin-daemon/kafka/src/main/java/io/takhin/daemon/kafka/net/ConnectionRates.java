package io.takhin.daemon.kafka.net;

import static org.apache.kafka.server.config.QuotaConfig.IP_CONNECTION_RATE_OVERRIDE_CONFIG;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.QuotaViolationException;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.quota.QuotaUtils;
import org.apache.kafka.server.quota.SensorAccess;

/** Limits the rate of new connections from an address (KIP-612). Thread-safe. */
final class ConnectionRates {

    private static final String GROUP = "connections";
    private static final int WINDOW_S = QuotaConfig.QUOTA_WINDOW_SIZE_SECONDS_DEFAULT;
    private static final int FORGET_S = 3600;

    /** The key of the default limit, which applies to addresses without a limit of their own. */
    private static final String OTHERS = "";

    private final Metrics metrics;
    private final RecentSensors recent;
    private final SensorAccess sensors;
    private final Map<String, Double> limits = new ConcurrentHashMap<>();

    ConnectionRates(Metrics metrics, RecentSensors recent) {
        this.recent = recent;
        this.metrics = metrics;
        this.sensors = new SensorAccess(new ReentrantReadWriteLock(), metrics);
    }

    /** Replaces the limit of an address. The empty address stands for all addresses without a limit of their own. */
    void update(String address, Map<String, Double> newLimits) {
        var limit = newLimits.get(IP_CONNECTION_RATE_OVERRIDE_CONFIG);
        if (limit == null) {
            limits.remove(address);
        } else {
            limits.put(address, limit);
        }
    }

    /** Counts a connection, and returns after how many ms to close it; 0 if it is within the limit. */
    int record(InetAddress address) {
        var text = address.getHostAddress();
        var limit = limits.getOrDefault(text, limits.get(OTHERS));
        if (limit == null) {
            return 0;
        }
        var sensor = sensor(text, limit);
        recent.used(sensor);
        long now = System.currentTimeMillis();
        try {
            sensor.record(1, now, true);
            return 0;
        } catch (QuotaViolationException e) {
            sensor.record(-1, now, false);
            return (int) Math.max(1, QuotaUtils.boundedThrottleTime(e, TimeUnit.SECONDS.toMillis(WINDOW_S), now));
        }
    }

    /** The sensor of an address. Its name contains the limit, so that a changed limit starts with a new sensor. */
    private Sensor sensor(String address, double limit) {
        return sensors.getOrCreate(
                GROUP + "-" + address + "-" + limit,
                FORGET_S,
                created -> created.add(
                        metrics.metricName("rate", GROUP, Map.of("address", address, "limit", String.valueOf(limit))),
                        new Rate(),
                        new MetricConfig()
                                .timeWindow(WINDOW_S, TimeUnit.SECONDS)
                                .samples(QuotaConfig.NUM_QUOTA_SAMPLES_DEFAULT)
                                .quota(Quota.upperBound(limit))));
    }
}
