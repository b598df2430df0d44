package io.takhin.daemon.kafka.net;

import static org.apache.kafka.server.config.QuotaConfig.CONSUMER_BYTE_RATE_OVERRIDE_CONFIG;
import static org.apache.kafka.server.config.QuotaConfig.CONTROLLER_MUTATION_RATE_OVERRIDE_CONFIG;
import static org.apache.kafka.server.config.QuotaConfig.PRODUCER_BYTE_RATE_OVERRIDE_CONFIG;
import static org.apache.kafka.server.config.QuotaConfig.REQUEST_PERCENTAGE_OVERRIDE_CONFIG;

import io.takhin.daemon.core.security.ClientQuota;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.QuotaViolationException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ControllerMutationQuotaManager;
import org.apache.kafka.server.quota.QuotaType;
import org.apache.kafka.server.quota.QuotaUtils;

/** Kafka's quota managers, one for each kind of limit, with Kafka's default windows. Thread-safe. */
final class QuotaManagers implements AutoCloseable {

    private static final ClientQuotaManagerConfig WINDOWS = new ClientQuotaManagerConfig();
    private static final String THREADS = "takhin-kafka-";

    /** Forgets clients after an hour without requests. */
    private final Metrics metrics = new Metrics(new MetricConfig(), List.of(), Time.SYSTEM, true);

    private final ClientQuotaManager appends = manager(QuotaType.PRODUCE);
    private final ClientQuotaManager fetches = manager(QuotaType.FETCH);
    private final ClientQuotaManager requests = new RequestTimes(metrics);
    private final ControllerMutationQuotaManager mutations =
            new ControllerMutationQuotaManager(WINDOWS, metrics, Time.SYSTEM, THREADS, Optional.empty());
    private final ConnectionRates connections = new ConnectionRates(metrics);

    private ClientQuotaManager manager(QuotaType type) {
        return new ClientQuotaManager(WINDOWS, metrics, type, Time.SYSTEM, THREADS);
    }

    /** Limits processing time. As in Kafka, a client is never throttled for longer than a window (KIP-124). */
    private static final class RequestTimes extends ClientQuotaManager {

        RequestTimes(Metrics metrics) {
            super(WINDOWS, metrics, QuotaType.REQUEST, Time.SYSTEM, THREADS);
        }

        @Override
        protected long throttleTime(QuotaViolationException violation, long nowMs) {
            return QuotaUtils.boundedThrottleTime(
                    violation, TimeUnit.SECONDS.toMillis(WINDOWS.quotaWindowSizeSeconds()), nowMs);
        }
    }

    /** Bytes of Produce requests. */
    ClientQuotaManager appends() {
        return appends;
    }

    /** Bytes of records in Fetch responses. */
    ClientQuotaManager fetches() {
        return fetches;
    }

    /** Processing time, in percent of a core. */
    ClientQuotaManager requests() {
        return requests;
    }

    /** Created and deleted partitions. */
    ControllerMutationQuotaManager mutations() {
        return mutations;
    }

    ConnectionRates connections() {
        return connections;
    }

    /** The number of Kafka's metrics. */
    int metrics() {
        return metrics.metrics().size();
    }

    /** Replaces the limits of a quota. */
    void update(ClientQuota quota, Map<String, Double> limits) {
        if (quota.address() != null) {
            connections.update(quota.address(), limits);
            return;
        }
        ClientQuotas.update(appends, quota, limits.get(PRODUCER_BYTE_RATE_OVERRIDE_CONFIG));
        ClientQuotas.update(fetches, quota, limits.get(CONSUMER_BYTE_RATE_OVERRIDE_CONFIG));
        ClientQuotas.update(requests, quota, limits.get(REQUEST_PERCENTAGE_OVERRIDE_CONFIG));
        ClientQuotas.update(mutations, quota, limits.get(CONTROLLER_MUTATION_RATE_OVERRIDE_CONFIG));
    }

    @Override
    public void close() {
        for (var manager : List.of(appends, fetches, requests, mutations)) {
            manager.initiateShutdown();
        }
        metrics.close();
    }
}
