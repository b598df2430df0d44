package io.takhin.common.config;

import io.takhin.common.json.Doc;

/** Section {@code probes}. */
@Doc("The listener for health probes, and the client probe.")
public record ProbesConfig(
        @Setting("")
        @Doc("Listen address for health probes, HOST:PORT; empty for none. It serves GET /livez and /readyz"
                + " without authentication.")
        String listen,

        @Setting("false")
        @Doc("Whether GET /metrics is served here too, without authentication: the metrics for Prometheus contain names"
                + " of topics and consumer groups.")
        boolean metrics,

        @Setting("true")
        @Doc("Whether the node's client probe connects to the advertised addresses of its Kafka listeners. Set it to"
                + " false if clients can reach them but the node can't, as behind NAT: the probe then connects to the"
                + " listen addresses, and does not compare host names with certificates.")
        boolean advertised) {}
