package io.takhin.daemon.app;

import io.takhin.common.config.KafkaConfig;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.net.KafkaListeners;
import io.takhin.daemon.kafka.net.ListenerSecurity;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.PasswordLogins;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of the Kafka listeners. Changed files are read again within seconds and used for new connections;
 * the certificate issued by the cluster renews itself.
 */
final class ListenerCertificates implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerCertificates.class);

    private final KafkaConfig kafka;
    private final NodeSecurity node;
    private final KafkaListeners listeners;
    private final FileWatch watch = new FileWatch("takhin-kafka-certificates");

    ListenerCertificates(KafkaConfig kafka, NodeSecurity node, KafkaListeners listeners) {
        this.kafka = kafka;
        this.node = node;
        this.listeners = listeners;
        kafka.allListeners().forEach((name, listener) -> {
            if (listener.protocol().withTls() && !KafkaSecurity.usesClusterCertificate(listener)) {
                var files = Stream.of(listener.tlsCertificateFile(), listener.tlsKeyFile(), listener.tlsClientCaFile())
                        .filter(file -> !file.isEmpty())
                        .toList();
                watch.add(files, () -> renew(name, listener));
            }
        });
    }

    private void renew(String name, ListenerConfig listener) {
        listeners.renewTls(name, security(name, listener, node).tls());
        LOG.atInfo().addKeyValue("listener", name).log("New connections use the renewed certificate");
    }

    /** Reads a listener's files for TLS and logins, as the other method. */
    static ListenerSecurity security(String name, ListenerConfig listener, NodeSecurity node) {
        return security(name, listener, node::state, node.certificates()::context, node.logins(), node.audit());
    }

    /**
     * Reads a listener's files for TLS and logins.
     *
     * @throws TakhinException with USAGE if one is missing, unreadable or invalid
     */
    static ListenerSecurity security(
            String name,
            ListenerConfig listener,
            Supplier<SecurityState> cluster,
            Supplier<Optional<SSLContext>> certificate,
            PasswordLogins logins,
            AuditTrail audit) {
        var security = KafkaSecurity.of(name, listener, cluster, certificate, logins, audit);
        try {
            security.check();
            return security;
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    ListenerConfig.section(name) + ".protocol: " + RecordShape.enumName(listener.protocol())
                            + " is not possible with " + listener.tlsCertificateFile()
                            + " and the other files: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Checks that the cluster issues certificates, if a listener needs one.
     *
     * @throws TakhinException with USAGE if it does not
     */
    void requireAuthority(ClusterState backend) {
        kafka.allListeners().forEach((name, listener) -> {
            if (KafkaSecurity.usesClusterCertificate(listener)
                    && node.certificates().context().isEmpty()
                    && backend.metadata().security().authority() == null) {
                var section = ListenerConfig.section(name);
                throw TakhinException.of(
                                ErrorCode.USAGE,
                                section + ".protocol: " + RecordShape.enumName(listener.protocol())
                                        + " requires a certificate, but the cluster has no certificate authority")
                        .withHint("start the node with " + section + ".protocol: plaintext on a loopback address, run"
                                + " takhin security close --until certificates, and set " + section
                                + ".protocol again; or set " + section + ".tlsCertificateFile and " + section
                                + ".tlsKeyFile");
            }
        });
    }

    /** Begins to watch the files. */
    void start() {
        watch.start();
    }

    @Override
    public void close() {
        watch.close();
    }
}
