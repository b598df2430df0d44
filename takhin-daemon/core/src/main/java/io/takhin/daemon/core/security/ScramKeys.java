package io.takhin.daemon.core.security;

/**
 * The stored keys of a password (RFC 5802 §3). They verify the password but can't be used to log in. All components
 * except the count are base64.
 *
 * @param storedKey StoredKey
 * @param serverKey ServerKey
 * @param iterations the number of hash iterations
 */
public record ScramKeys(String salt, String storedKey, String serverKey, int iterations) {

    /** Kafka's minimum number of iterations, for every mechanism. */
    public static final int ITERATIONS_MIN = 4096;

    /** Kafka's maximum number of iterations, each of which costs time in every login. */
    public static final int ITERATIONS_MAX = 16_384;

    /** Omits the keys, because values may be logged. */
    @Override
    public String toString() {
        return "SCRAM keys of " + iterations + " iterations";
    }
}
