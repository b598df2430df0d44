package io.takhin.daemon.security;

import io.takhin.daemon.core.security.CertificateAuthority;
import io.takhin.daemon.port.security.CertificateIssuing;
import io.takhin.daemon.tls.NodeName;
import io.takhin.daemon.tls.Pem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The certificate authority of a cluster. */
public record ClusterCa(NodeCertificates certificates) implements CertificateIssuing {

    /** Longer than the life of a cluster, because replacing a CA means replacing all certificates. */
    private static final Duration VALIDITY = Duration.ofDays(20 * 365);

    private static final String SUBJECT_PREFIX = "takhin cluster ";

    /**
     * The name of a node in the certificates of a CA. It has the name of the CA instead of the cluster id, because
     * initial voters need their certificates before they agree on that id.
     */
    public static NodeName nameOf(CertificateAuthority ca, int nodeId) {
        var subject = Pem.certificates(ca.certificate())
                .getFirst()
                .getSubjectX500Principal()
                .getName();
        return new NodeName(subject.substring(("CN=" + SUBJECT_PREFIX).length()), nodeId);
    }

    /** Creates a CA with a new key. */
    public static CertificateAuthority create(String clusterId, Instant now) {
        var keys = newKeys();
        var certificate =
                CertificateIssuer.ca(SUBJECT_PREFIX + clusterId, keys.getPublic(), keys.getPrivate(), now, VALIDITY);
        return new CertificateAuthority(
                Pem.of(certificate), Pem.block("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    /** Issues a certificate. Returns it in PEM, followed by the CA's. */
    static String issue(
            CertificateAuthority ca,
            NodeName node,
            Collection<String> hosts,
            PublicKey key,
            Instant now,
            Duration validity) {
        var issuer = Pem.certificates(ca.certificate()).getFirst();
        var signer = Pem.key(ca.key());
        return Pem.of(CertificateIssuer.node(issuer, signer, node, hosts, key, now, validity)) + Pem.of(issuer);
    }

    /** Generates a key pair. */
    public static KeyPair newKeys() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has EC keys", e);
        }
    }

    @Override
    public String joinSecret(CertificateAuthority ca, int nodeId) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(Pem.key(ca.key()).getEncoded(), mac.getAlgorithm()));
            var proof = mac.doFinal(("takhin join " + nodeId).getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(proof);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HMAC with SHA-256", e);
        }
    }

    @Override
    public CertificateAuthority create(String clusterId) {
        return create(clusterId, Instant.now());
    }

    @Override
    public String hash(CertificateAuthority ca) {
        return hash(Pem.certificates(ca.certificate()).getFirst());
    }

    /** Whether this node uses only TLS, with a certificate of the CA that has this hash. */
    public boolean hasCertificateOf(String caHash) {
        return certificates.required()
                && certificates
                        .issuer()
                        .map(ClusterCa::hash)
                        .filter(caHash::equals)
                        .isPresent();
    }

    private static String hash(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public String issue(CertificateAuthority ca, int nodeId, byte[] publicKey) {
        try {
            var key = KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(publicKey));
            // The node requests a certificate with its host names after it has joined.
            return issue(ca, nameOf(ca, nodeId), List.of(), key, Instant.now(), certificates.validity());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("not an EC key", e);
        }
    }

    @Override
    public Optional<Instant> expiresAt() {
        return certificates.expiresAt();
    }

    @Override
    public boolean isOwn() {
        return certificates.isOwn();
    }
}
