package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.daemon.app.settings.EffectiveSettings;
import io.takhin.daemon.port.ClusterState;

/** Applies the connection limits that were set at run time to this node, now and after each change. */
record ClusterConfigs(Configuration configuration, KafkaServer kafka) {

    /** Starts to apply the configs of an open backend. */
    void follow(ClusterState backend) {
        // The listener's image may be older than the one that {@code apply} reads.
        var _ = backend.onMetadata(_ -> apply(backend));
        apply(backend);
    }

    private synchronized void apply(ClusterState backend) {
        var control = backend.metadata().control();
        int node = configuration.node().id();
        kafka.listeners()
                .connectionLimits(
                        control.number(node, EffectiveSettings.MAX_CONNECTIONS)
                                .map(Math::toIntExact)
                                .orElse(configuration.kafka().maxConnections()),
                        control.number(node, EffectiveSettings.MAX_CONNECTIONS_PER_ADDRESS)
                                .map(Math::toIntExact)
                                .orElse(configuration.kafka().maxConnectionsPerAddress()));
    }
}
