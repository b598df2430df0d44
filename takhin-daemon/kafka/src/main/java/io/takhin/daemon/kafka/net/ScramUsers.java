package io.takhin.daemon.kafka.net;

import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.SaltSecret;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/**
 * Credentials for Kafka's SCRAM implementation. For an unknown user it returns credentials that match no password and
 * never change. So the login fails in the last step, as with a wrong password, and doesn't reveal whether the user
 * exists.
 */
final class ScramUsers extends CredentialCache {

    private final Map<String, Keys> caches = new HashMap<>();

    ScramUsers(Collection<String> mechanisms, Supplier<SecurityState> cluster) {
        // The fallback while the cluster has no salt secret.
        var own = SaltSecret.draw();
        for (var name : mechanisms) {
            var mechanism = ScramMechanism.forMechanismName(name);
            if (mechanism != null) {
                caches.put(name, new Keys(mechanism, cluster, own));
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked") // Kafka requests the type that belongs to the mechanism.
    public <C> @Nullable Cache<C> cache(String mechanism, Class<C> type) {
        return (Cache<C>) caches.get(mechanism);
    }

    private static ScramFormatter formatter(ScramMechanism mechanism) {
        try {
            return new ScramFormatter(mechanism);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has the algorithms of " + mechanism.mechanismName(), e);
        }
    }

    /** The credentials of one mechanism. They are looked up in the cluster's state for each login. */
    private static final class Keys extends Cache<ScramCredential> {

        /** The length of Kafka's random salts. */
        private static final int SALT_BITS = 130;

        private final ScramMechanism mechanism;
        private final Supplier<SecurityState> cluster;
        private final String ownSecret;

        Keys(ScramMechanism mechanism, Supplier<SecurityState> cluster, String ownSecret) {
            super(ScramCredential.class);
            this.mechanism = mechanism;
            this.cluster = cluster;
            this.ownSecret = ownSecret;
        }

        @Override
        public ScramCredential get(String user) {
            var state = cluster.get();
            var keys = state.keysOf(user).get(mechanism.mechanismName());
            if (keys != null) {
                return new ScramCredential(
                        decoded(keys.salt()), decoded(keys.storedKey()), decoded(keys.serverKey()), keys.iterations());
            }
            return unknownUser(state.secret().isEmpty() ? ownSecret : state.secret(), user);
        }

        private ScramCredential unknownUser(String secret, String user) {
            try {
                var formatter = formatter(mechanism);
                var bytes = formatter.hmac(decoded(secret), user.getBytes(StandardCharsets.UTF_8));
                var salt = new BigInteger(1, bytes)
                        .mod(BigInteger.TWO.pow(SALT_BITS))
                        .toString(Character.MAX_RADIX)
                        .getBytes(StandardCharsets.UTF_8);
                var key = formatter.hmac(decoded(secret), salt);
                return new ScramCredential(salt, key, Arrays.copyOf(key, key.length), ScramKeys.ITERATIONS_MIN);
            } catch (InvalidKeyException e) {
                throw new IllegalStateException("the secret is not a valid key", e);
            }
        }

        private static byte[] decoded(String text) {
            return Base64.getDecoder().decode(text);
        }
    }
}
