package io.takhin.cli.record.group;

import io.takhin.cli.client.RenewedToken;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslExtensionsCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jspecify.annotations.Nullable;

/** Passes the token of a login to Kafka's client, which creates this class by its name. */
public final class TokenSource implements AuthenticateCallbackHandler {

    /** The config that holds a {@link Supplier} of the current token. */
    static final String TOKEN = "takhin.token";

    /** The lifetime of a token that states none. The client requests a token again after about 80 % of its lifetime. */
    private static final long LIFETIME_MS = 12L * 60 * 60 * 1000;

    private Supplier<?> tokens = () -> "";

    private record Token(String value, long lifetimeMs) implements OAuthBearerToken {

        @Override
        public Set<String> scope() {
            return Set.of();
        }

        /** Not used: the node knows the token's user. */
        @Override
        public String principalName() {
            return "";
        }

        @Override
        public @Nullable Long startTimeMs() {
            return null;
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "a token";
        }
    }

    /** Has no token until it is configured. */
    public TokenSource() {}

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        if (configs.get(TOKEN) instanceof Supplier<?> configured) {
            tokens = configured;
        }
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (var callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback asked) {
                var token = current();
                asked.token(
                        new Token(token, RenewedToken.expiry(token).orElse(System.currentTimeMillis() + LIFETIME_MS)));
            } else if (!(callback instanceof SaslExtensionsCallback)) {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private String current() throws IOException {
        try {
            return String.valueOf(tokens.get());
        } catch (TakhinException e) {
            // Kafka's client retries after an IOException; an unchecked exception would end its token renewal thread.
            throw new IOException(e.error().message(), e);
        }
    }

    @Override
    public void close() {}
}
