package io.takhin.daemon.kafka.net;

import io.takhin.daemon.kafka.api.ProbeIdentity;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Kafka's TLS for a listener that requires client certificates. The client probe has none and can't send a request, so
 * this class recognizes it in the handshake, by ALPN (RFC 7301). Kafka creates instances from the class name.
 */
public final class ProbedHandshakes extends DefaultSslEngineFactory {

    private static final String ARRIVED = "takhin.probe.arrived";

    private Runnable arrived = () -> {};

    /** Reports nothing until it is configured. */
    public ProbedHandshakes() {}

    /** Kafka's configs with which {@code arrived} is called, on a network thread, for each handshake of the probe. */
    static Map<String, Object> configs(Runnable arrived) {
        return Map.of("ssl.engine.factory.class", ProbedHandshakes.class, ARRIVED, arrived);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        super.configure(configs);
        if (configs.get(ARRIVED) instanceof Runnable known) {
            arrived = known;
        }
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        var engine = super.createServerSslEngine(peerHost, peerPort);
        engine.setHandshakeApplicationProtocolSelector((_, offered) -> {
            if (offered.contains(ProbeIdentity.TLS_PROTOCOL)) {
                arrived.run();
            }
            return ""; // The handshake continues without a protocol.
        });
        return engine;
    }
}
