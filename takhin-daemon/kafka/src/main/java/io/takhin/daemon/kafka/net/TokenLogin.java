package io.takhin.daemon.kafka.net;

import io.takhin.daemon.core.security.AccessToken;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/**
 * Checks the bearer tokens of {@code takhin login} and {@code takhin token create}, sent by SASL's OAUTHBEARER (RFC
 * 7628). A session ends when its token expires, unless the client authenticates again (KIP-368). Each connection has a
 * {@link SaslLogin} as its callback handler. An instance of this class, which accepts nothing, only replaces Kafka's
 * default handler, which accepts tokens without a signature.
 */
public final class TokenLogin implements AuthenticateCallbackHandler {

    private record Accepted(String value, AccessToken kept) implements OAuthBearerToken {

        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return kept.expiresAtMs();
        }

        @Override
        public String principalName() {
            return kept.user();
        }

        @Override
        public Long startTimeMs() {
            return kept.createdAtMs();
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return kept.toString();
        }
    }

    /** Created by Kafka from the class name. */
    public TokenLogin() {}

    /** Validates a token that the cluster has issued, and passes the result to the callback. */
    static void answer(OAuthBearerValidatorCallback asked, SaslUsers users) {
        var value = asked.tokenValue();
        users.token(value)
                .ifPresentOrElse(
                        kept -> asked.token(new Accepted(value, kept)), () -> asked.error("invalid_token", null, null));
    }

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        throw new UnsupportedCallbackException(callbacks[0]);
    }

    @Override
    public void close() {}
}
