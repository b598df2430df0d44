package io.takhin.daemon.port.security;

import io.takhin.common.admin.security.OidcLogin;
import io.takhin.common.error.TakhinException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The identity provider whose tokens this node accepts (KIP-768). Thread-safe; no method blocks.
 *
 * <p>The futures complete within a minute. They fail with a {@link TakhinException}: UNAUTHENTICATED with the reason if
 * the token is invalid, otherwise with a retryable error, if that can't be decided now. No message quotes a token.
 */
public interface IdentityProvider {

    /**
     * Verifies a token from a client. If no known key has signed it, the result waits until the provider's keys have
     * been requested again.
     */
    CompletableFuture<ProviderUser> verify(String token);

    /** Whether a verified token is still valid: it has not expired, and the provider still publishes its key. */
    boolean isValid(ProviderUser user);

    /** How the web UI logs in; empty if it is not registered at the provider. */
    CompletableFuture<Optional<OidcLogin.IdentityProvider>> forWebUi();

    /** Exchanges an authorization code of the web UI for an access token, which is not verified yet. */
    CompletableFuture<String> redeem(OidcLogin.Request request);

    /**
     * Why members of a provider's group may not be recognized, judging by the settings and the tokens seen so far;
     * empty if nothing suggests a problem.
     */
    Optional<String> unrecognized(String group);
}
