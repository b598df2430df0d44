package io.takhin.daemon.app.settings;

import io.takhin.common.config.KafkaConfig;
import io.takhin.common.config.ListenerConfig;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.net.ClusterCertificate;
import io.takhin.daemon.kafka.net.ListenerSecurity;
import io.takhin.daemon.kafka.net.SaslUsers;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** The TLS and SASL settings of the Kafka listener, with the configured files. */
public final class KafkaSecurity {

    private static final Set<String> MECHANISMS = Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");

    private final String section;
    private final ListenerConfig kafka;
    private final Supplier<SecurityState> cluster;
    private final Supplier<Optional<SSLContext>> certificate;
    private final PasswordLogins logins;
    private final AuditTrail audit;
    private final List<String> problems = new ArrayList<>();

    private KafkaSecurity(
            String section,
            ListenerConfig kafka,
            Supplier<SecurityState> cluster,
            Supplier<Optional<SSLContext>> certificate,
            PasswordLogins logins,
            AuditTrail audit) {
        this.section = section;
        this.kafka = kafka;
        this.cluster = cluster;
        this.certificate = certificate;
        this.logins = logins;
        this.audit = audit;
    }

    /**
     * Reads the files of a listener.
     *
     * @param certificate the certificate that the cluster issued to the node, used if the configuration names none
     * @throws TakhinException with USAGE and all problems: missing settings, settings without effect, and files that
     *     can't be read, are invalid or are accessible to others
     */
    public static ListenerSecurity of(
            String name,
            ListenerConfig kafka,
            Supplier<SecurityState> cluster,
            Supplier<Optional<SSLContext>> certificate,
            PasswordLogins logins,
            AuditTrail audit) {
        return new KafkaSecurity(ListenerConfig.section(name), kafka, cluster, certificate, logins, audit).read();
    }

    private ListenerSecurity read() {
        var tls = kafka.protocol().withTls() ? tls() : Map.<String, Object>of();
        var users = kafka.protocol().usesSasl() ? users() : null;
        unused();
        if (!problems.isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, String.join("; ", problems))
                    .withHint("see the keys with: takhin config schema");
        }
        var security = ListenerSecurity.of(
                kafka.protocol().name(), tls, kafka.protocol().usesSasl() ? kafka.saslMechanisms() : List.of(), users);
        try {
            security.check();
            if (tls.get("ssl.keystore.key") instanceof String key
                    && tls.get("ssl.keystore.certificate.chain") instanceof String chain) {
                // Kafka accepts the key of another certificate.
                var _ = new TlsIdentity(Pem.key(key), Pem.certificates(chain), List.of()).context();
            }
            return security;
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    section + ".protocol: " + protocol() + " is not possible with " + kafka.tlsCertificateFile()
                            + " and the other files: " + e.getMessage(),
                    e);
        }
    }

    /**
     * What clients need to connect to each listener, by its name. Nodes compare these texts, so another wording would
     * be a mismatch during an upgrade.
     */
    public static Map<String, String> summaries(KafkaConfig kafka) {
        return kafka.allListeners().entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, listener -> summary(listener.getValue())));
    }

    private static String summary(ListenerConfig listener) {
        var details = new ArrayList<String>();
        if (listener.protocol().usesSasl()) {
            details.addAll(new TreeSet<>(listener.saslMechanisms()));
        }
        if (listener.protocol().withTls()) {
            details.add(
                    usesClusterCertificate(listener)
                            ? "a certificate of the cluster's CA"
                            : "a certificate from a file");
        }
        if (listener.tlsClientAuth() != KafkaConfig.ClientAuth.NONE) {
            details.add("client certificates " + listener.tlsClientAuth().name().toLowerCase(Locale.ROOT));
        }
        var protocol = listener.protocol().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return details.isEmpty() ? protocol : protocol + " [" + String.join(", ", details) + "]";
    }

    /** Whether any listener has TLS. */
    public static boolean hasTls(KafkaConfig kafka) {
        return kafka.allListeners().values().stream()
                .anyMatch(listener -> listener.protocol().withTls());
    }

    /** Whether the listener uses the certificate that the cluster's CA issued to this node. */
    public static boolean usesClusterCertificate(ListenerConfig kafka) {
        return kafka.protocol().withTls()
                && kafka.tlsCertificateFile().isEmpty()
                && kafka.tlsKeyFile().isEmpty();
    }

    private Map<String, Object> tls() {
        if (usesClusterCertificate(kafka)) {
            if (kafka.tlsClientAuth() != KafkaConfig.ClientAuth.NONE) {
                problem("tlsClientAuth", "client certificates need tlsCertificateFile and tlsKeyFile");
            }
            return ClusterCertificate.configs(certificate);
        }
        var configs = new HashMap<String, Object>();
        configs.put("ssl.keystore.type", "PEM");
        configs.put("ssl.keystore.certificate.chain", text("tlsCertificateFile", kafka.tlsCertificateFile()));
        configs.put("ssl.keystore.key", secret("tlsKeyFile", kafka.tlsKeyFile()));
        configs.put("ssl.client.auth", kafka.tlsClientAuth().name().toLowerCase(Locale.ROOT));
        if (kafka.tlsClientAuth() != KafkaConfig.ClientAuth.NONE) {
            configs.put("ssl.truststore.type", "PEM");
            configs.put("ssl.truststore.certificates", text("tlsClientCaFile", kafka.tlsClientCaFile()));
        }
        return configs;
    }

    private SaslUsers users() {
        for (var mechanism : kafka.saslMechanisms()) {
            if (!MECHANISMS.contains(mechanism)) {
                problem(
                        "saslMechanisms",
                        "\"" + mechanism + "\" is not one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER");
            }
        }
        if (kafka.saslMechanisms().isEmpty()) {
            problem("saslMechanisms", "without a mechanism no client can log in");
        }
        return new SaslUsers(cluster, logins, audit);
    }

    /** Reports settings without effect, which would suggest that connections are more secure than they are. */
    private void unused() {
        if (!kafka.protocol().withTls()) {
            unused("tlsCertificateFile", kafka.tlsCertificateFile());
            unused("tlsKeyFile", kafka.tlsKeyFile());
        }
        if (!kafka.protocol().withTls() || kafka.tlsClientAuth() == KafkaConfig.ClientAuth.NONE) {
            unused("tlsClientCaFile", kafka.tlsClientCaFile());
        }
        if (!kafka.protocol().withTls() && kafka.tlsClientAuth() != KafkaConfig.ClientAuth.NONE) {
            unused("tlsClientAuth", RecordShape.enumName(kafka.tlsClientAuth()));
        }
    }

    private void unused(String key, String value) {
        if (!value.isEmpty()) {
            problem(key, value + " has no effect with protocol " + protocol() + clientAuth(key));
        }
    }

    private String clientAuth(String key) {
        return key.equals("tlsClientCaFile") && kafka.protocol().withTls() ? " and tlsClientAuth none" : "";
    }

    private String text(String key, String path) {
        return file(key, path, false);
    }

    private String secret(String key, String path) {
        return file(key, path, true);
    }

    private String file(String key, String path, boolean secret) {
        if (path.isEmpty()) {
            problem(key, "is required with protocol " + protocol());
            return "";
        }
        try {
            return secret ? OperatorFile.secret(path) : OperatorFile.text(path);
        } catch (IllegalArgumentException e) {
            problem(key, Causes.text(e));
            return "";
        }
    }

    private String protocol() {
        return RecordShape.enumName(kafka.protocol());
    }

    private void problem(String key, String what) {
        problems.add(section + "." + key + ": " + what);
    }
}
