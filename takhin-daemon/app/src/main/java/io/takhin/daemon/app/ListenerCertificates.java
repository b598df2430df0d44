package io.takhin.daemon.app;

import io.takhin.common.config.KafkaConfig;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.app.certificate.FileWatch;
import io.takhin.daemon.app.settings.KafkaSecurity;
import io.takhin.daemon.kafka.net.KafkaListeners;
import io.takhin.daemon.kafka.net.ListenerSecurity;
import io.takhin.daemon.port.ClusterState;
import java.util.Optional;
import java.util.stream.Stream;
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

    /** Reads a listener's files for TLS, see {@link KafkaSecurity#of}. */
    static ListenerSecurity security(String name, ListenerConfig listener, NodeSecurity node) {
        var security = KafkaSecurity.of(
                name, listener, node::state, node.certificates()::context, node.logins(), node.audit());
        return node.provider().map(security::with).orElse(security);
    }

    /**
     * Checks that the cluster issues certificates, if a listener needs one.
     *
     * @throws TakhinException with USAGE if it does not
     */
    void requireCa(ClusterState backend) {
        kafka.allListeners().forEach((name, listener) -> {
            if (KafkaSecurity.usesClusterCertificate(listener)
                    && node.certificates().context().isEmpty()
                    && backend.metadata().security().ca() == null) {
                var section = ListenerConfig.section(name);
                throw TakhinException.of(
                                ErrorCode.USAGE,
                                section + ".protocol: " + RecordShape.enumName(listener.protocol())
                                        + " requires a certificate, but the cluster has no certificate authority")
                        .withHint("start the node with " + section + ".protocol: plaintext on a loopback address, run"
                                + " takhin security enable --until certificates, and set " + section
                                + ".protocol again; or set " + section + ".tlsCertificateFile and " + section
                                + ".tlsKeyFile");
            }
        });
    }

    /** Why changed files of a Kafka listener or the admin listener are not in use; empty if all are. Thread-safe. */
    Optional<String> problem() {
        return watch.problem().or(node::adminCertificateProblem);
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
