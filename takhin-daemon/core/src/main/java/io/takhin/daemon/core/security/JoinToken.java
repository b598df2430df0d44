package io.takhin.daemon.core.security;

/**
 * Permission for one node to join the cluster, once.
 *
 * @param hash SHA-256 of the token's secret, base64
 * @param createdAtMs creation time, in ms since the epoch
 * @param expiresAtMs expiry time, in ms since the epoch
 */
public record JoinToken(int nodeId, String hash, long createdAtMs, long expiresAtMs) {

    /** Omits the hash. */
    @Override
    public String toString() {
        return "a join token for node " + nodeId;
    }
}
