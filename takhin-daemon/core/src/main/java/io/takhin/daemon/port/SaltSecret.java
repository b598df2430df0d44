package io.takhin.daemon.port;

import java.security.SecureRandom;
import java.util.Base64;

/** Generates the initial {@link io.takhin.daemon.core.security.SecurityState#secret} of a cluster. */
public final class SaltSecret {

    private static final int BYTES = 32;

    private SaltSecret() {}

    /** A new secret, base64. */
    public static String draw() {
        var bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
