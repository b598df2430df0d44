package io.takhin.daemon.app.certificate;

import io.takhin.common.admin.metrics.NodeMetrics.Certificate;
import io.takhin.common.config.Configuration;
import io.takhin.common.config.ListenerConfig;
import io.takhin.daemon.app.settings.OperatorFile;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.Pem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The expiry times of the certificates that a node presents. The files are read at each call, as the listeners reload
 * them. Thread-safe.
 */
public final class PresentedCertificates {

    private final NodeCertificates node;
    private final Map<String, String> files = new ConcurrentSkipListMap<>();
    private final Map<String, Certificate> newest = new ConcurrentSkipListMap<>();

    /** Reads the configured files. */
    public PresentedCertificates(Configuration configuration, NodeCertificates node) {
        this.node = node;
        configuration
                .kafka()
                .allListeners()
                .forEach((name, listener) -> add(
                        name.equals(ListenerConfig.DEFAULT_NAME) ? "kafka" : "kafka-" + name,
                        listener.tlsCertificateFile()));
        add("admin", configuration.admin().tlsCertificateFile());
    }

    private void add(String name, String file) {
        if (!file.isEmpty()) {
            files.put(name, file);
            read(name, file);
        }
    }

    private void read(String name, String file) {
        // A chain is invalid as soon as one of its certificates has expired.
        Pem.certificates(OperatorFile.text(file)).stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .ifPresent(expiry -> newest.put(name, new Certificate(name, expiry.toEpochMilli())));
    }

    /** The certificates, starting with the one for connections between nodes. */
    public List<Certificate> all() {
        files.forEach((name, file) -> {
            try {
                read(name, file);
            } catch (IllegalArgumentException e) {
                // The file is being replaced or is missing. The listener keeps the previous certificate, and {@link
                // FileWatch} logs the reason.
            }
        });
        var all = new ArrayList<Certificate>();
        node.expiresAt().ifPresent(expiry -> all.add(new Certificate("node", expiry.toEpochMilli())));
        all.addAll(newest.values());
        return List.copyOf(all);
    }
}
