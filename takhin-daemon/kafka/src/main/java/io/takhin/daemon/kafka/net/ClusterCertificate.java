package io.takhin.daemon.kafka.net;

import java.security.KeyStore;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * TLS with the node's certificate, which the cluster's CA issues. Each connection uses the newest one, so renewal needs
 * no restart. Kafka creates an instance for each selector from the class name.
 */
public final class ClusterCertificate implements SslEngineFactory {

    private static final String CONTEXT = "takhin.tls.context";

    private Supplier<Optional<SSLContext>> context = Optional::empty;

    /** Has no certificate until it is configured. */
    public ClusterCertificate() {}

    /** Kafka's configs for TLS with the certificate that the cluster's CA issued to this node. */
    public static Map<String, Object> configs(Supplier<Optional<SSLContext>> context) {
        return Map.of("ssl.engine.factory.class", ClusterCertificate.class, CONTEXT, context);
    }

    @Override
    @SuppressWarnings("unchecked") // only configs() sets it
    public void configure(Map<String, ?> configs) {
        if (configs.get(CONTEXT) instanceof Supplier<?> known) {
            context = (Supplier<Optional<SSLContext>>) known;
        }
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        var engine = context.get()
                .orElseThrow(() -> new SslAuthenticationException("this node has no certificate yet"))
                .createSSLEngine(peerHost, peerPort);
        engine.setUseClientMode(false);
        return engine;
    }

    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        throw new UnsupportedOperationException("a listener does not connect");
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {}
}
