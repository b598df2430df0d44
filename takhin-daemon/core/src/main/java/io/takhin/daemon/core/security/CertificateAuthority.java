package io.takhin.daemon.core.security;

/**
 * The certificate authority of the cluster. Its key is part of the metadata so that every node can renew its own
 * certificate; no API returns it.
 *
 * @param certificate its certificate, PEM
 * @param key its private key, PEM
 */
public record CertificateAuthority(String certificate, String key) {

    /** Omits the key. */
    @Override
    public String toString() {
        return "a certificate authority";
    }
}
