package io.takhin.daemon.core.security;

/**
 * A bearer token, without its secret: it authenticates its user.
 *
 * @param user the user's name
 * @param hash SHA-256 of the token's secret part, base64; the secret has 256 random bits, so it needs no salt
 * @param createdAtMs creation time, in ms since the epoch
 * @param expiresAtMs expiry time, in ms since the epoch
 */
public record AccessToken(String user, String hash, long createdAtMs, long expiresAtMs) {

    /** Omits the hash. */
    @Override
    public String toString() {
        return "a token of " + user;
    }
}
