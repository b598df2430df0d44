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
import org.apache.kafka.network.Session;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientSensors;
import org.apache.kafka.server.quota.ControllerMutationQuotaManager;
import org.apache.kafka.server.quota.QuotaType;
import org.apache.kafka.server.quota.QuotaUtils;

/** Kafka's quota managers, one for each kind of limit, with Kafka's default windows. Thread-safe. */
final class QuotaManagers implements AutoCloseable {

    private static final ClientQuotaManagerConfig WINDOWS = new ClientQuotaManagerConfig();
    private static final String THREADS = "takhin-kafka-";

    /** Forgets clients after an hour without requests. */
    private final Metrics metrics = new Metrics(new MetricConfig(), List.of(), Time.SYSTEM, true);

    private final RecentSensors recent = new RecentSensors(metrics);
    private final ClientQuotaManager appends = manager(QuotaType.PRODUCE);
    private final ClientQuotaManager fetches = manager(QuotaType.FETCH);
    private final ClientQuotaManager requests = new RequestTimes();
    private final ControllerMutationQuotaManager mutations =
            new ControllerMutationQuotaManager(WINDOWS, metrics, Time.SYSTEM, THREADS, Optional.empty()) {
                @Override
                public ClientSensors getOrCreateQuotaSensors(Session session, String clientId) {
                    return used(super.getOrCreateQuotaSensors(session, clientId));
                }
            };
    private final ConnectionRates connections = new ConnectionRates(metrics, recent);

    private ClientQuotaManager manager(QuotaType type) {
        return new ClientQuotaManager(WINDOWS, metrics, type, Time.SYSTEM, THREADS) {
            @Override
            public ClientSensors getOrCreateQuotaSensors(Session session, String clientId) {
                return used(super.getOrCreateQuotaSensors(session, clientId));
            }
        };
    }

    private ClientSensors used(ClientSensors sensors) {
        recent.used(sensors.quotaSensor(), sensors.throttleTimeSensor());
        return sensors;
    }

    /** Limits processing time. As in Kafka, a client is never throttled for longer than a window (KIP-124). */
    private final class RequestTimes extends ClientQuotaManager {
        RequestTimes() {
            super(WINDOWS, QuotaManagers.this.metrics, QuotaType.REQUEST, Time.SYSTEM, THREADS);
        }

        @Override
        public ClientSensors getOrCreateQuotaSensors(Session session, String clientId) {
            return used(super.getOrCreateQuotaSensors(session, clientId));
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
