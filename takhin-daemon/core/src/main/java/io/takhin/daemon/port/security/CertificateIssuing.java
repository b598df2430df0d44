package io.takhin.daemon.port.security;

import io.takhin.daemon.core.security.CertificateAuthority;
import java.time.Instant;
import java.util.Optional;

/** Creates certificate authorities and issues certificates to nodes. Any thread; takes some milliseconds. */
public interface CertificateIssuing {

    /** Creates the CA of a cluster, with a new key. */
    CertificateAuthority create(String clusterId);

    /** SHA-256 of the CA's certificate, hexadecimal. */
    String hash(CertificateAuthority ca);

    /**
     * Issues a certificate for a node's public key.
     *
     * @param publicKey the key, X.509 SubjectPublicKeyInfo
     * @return the certificate and the CA's, PEM
     * @throws IllegalArgumentException if it is no EC key
     */
    String issue(CertificateAuthority ca, int nodeId, byte[] publicKey);

    /**
     * The secret with which a node proves that it has the CA's key, instead of a join token. It is different for each
     * node.
     */
    String joinSecret(CertificateAuthority ca, int nodeId);

    /** Expiry time of this node's certificate; empty without one. */
    Optional<Instant> expiresAt();

    /** Whether this node's certificate is of the operator's own CA, so that the cluster issues none. */
    boolean isOwn();
}
