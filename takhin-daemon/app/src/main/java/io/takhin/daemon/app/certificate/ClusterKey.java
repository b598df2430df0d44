package io.takhin.daemon.app.certificate;

import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.tls.Pem;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * The common key of the initial voters of a new cluster: its certificate authority. The key does not determine the
 * cluster id.
 *
 * <pre>
 * certificate in PEM
 * private key in PEM
 * </pre>
 */
public record ClusterKey(CertificateAuthority ca) {

    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    /** Creates the key of a new cluster; needs no connection. */
    public static ClusterKey create() {
        var id = new IdSource().draw().toString();
        return new ClusterKey(ClusterCa.create(id, Instant.now()));
    }

    /**
     * Parses the text of a key file.
     *
     * @throws IllegalArgumentException if a part is missing
     */
    static ClusterKey parse(String text) {
        var certificate = CERTIFICATE.matcher(text);
        if (!certificate.find()) {
            throw new IllegalArgumentException("not a file of takhin security new-cluster");
        }
        var key = Pem.block("PRIVATE KEY", Pem.key(text).getEncoded());
        return new ClusterKey(new CertificateAuthority(certificate.group() + "\n", key));
    }

    /** The text of a key file. */
    public String text() {
        return "# Key of a takhin cluster. Anyone who has it can add nodes and read all data: keep it secret.\n"
                + "# The initial voters need it until the cluster has a leader; then it can be deleted.\n"
                + ca.certificate() + ca.key();
    }
}
