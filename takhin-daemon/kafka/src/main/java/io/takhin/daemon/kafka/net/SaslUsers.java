package io.takhin.daemon.kafka.net;

import io.takhin.common.error.Causes;
import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.api.ProbeIdentity;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.IdentityProvider;
import io.takhin.daemon.port.security.PasswordLogins;
import io.takhin.daemon.port.security.TokenText;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The users that can log in: those of the cluster and those of an identity provider. Thread-safe. */
public final class SaslUsers {

    private static final long PROBE_SESSION_MS = 60_000;

    private final Supplier<SecurityState> cluster;
    private final PasswordLogins logins;
    private final AuditTrail audit;
    private final Optional<IdentityProvider> provider;

    /**
     * Accepts the cluster's users.
     *
     * @param cluster the current security state of the cluster
     * @param logins checks passwords against the cluster's keys
     * @param audit records failed logins
     */
    public SaslUsers(Supplier<SecurityState> cluster, PasswordLogins logins, AuditTrail audit) {
        this(cluster, logins, audit, Optional.empty());
    }

    private SaslUsers(
            Supplier<SecurityState> cluster,
            PasswordLogins logins,
            AuditTrail audit,
            Optional<IdentityProvider> provider) {
        this.cluster = cluster;
        this.logins = logins;
        this.audit = audit;
        this.provider = provider;
    }

    /** Returns a copy that also accepts the users of an identity provider. */
    SaslUsers with(IdentityProvider added) {
        return new SaslUsers(cluster, logins, audit, Optional.of(added));
    }

    /** The provider that has to verify a bearer token; empty if {@link #token} decides. */
    Optional<IdentityProvider> providerOf(String token) {
        return provider.filter(_ -> !TokenText.isOwn(token) && !isOfProbe(token));
    }

    /** Whether the token of an open connection is still valid. */
    boolean isValid(OAuthBearerToken token) {
        return token instanceof ProviderLogin.Accepted accepted
                ? provider.orElseThrow().isValid(accepted.user())
                : token(token.value()).isPresent();
    }

    private static boolean isOfProbe(String token) {
        return Utils.isEqualConstantTime(token.toCharArray(), ProbeIdentity.SECRET.toCharArray());
    }

    /** Whether a password is correct. Takes equally long for a wrong one and for an unknown user. */
    CompletableFuture<Boolean> check(InetAddress address, String name, String password) {
        return logins.check(
                address, name, password, keys -> keys.matches(cluster.get().keysOf(name), password));
    }

    /** Slows down logins after failures, and counts failures, for logins that {@link #check} doesn't decide. */
    PasswordLogins logins() {
        return logins;
    }

    /** The stored state of a bearer token; empty if it is invalid or expired. */
    Optional<AccessToken> token(String text) {
        long nowMs = System.currentTimeMillis();
        if (isOfProbe(text)) {
            return Optional.of(new AccessToken(ProbeIdentity.USER, "", nowMs, nowMs + PROBE_SESSION_MS));
        }
        return TokenText.find(text, cluster.get(), nowMs);
    }

    /** Called after a failed login from an address. */
    void loginFailed(String address, @Nullable Exception cause) {
        // Kafka's own messages quote what the client has sent.
        audit.loginFailed(
                address, "Kafka client" + (cause instanceof ProviderLogin.Refused ? ": " + Causes.text(cause) : ""));
    }

    /** The current security state of the cluster. */
    SecurityState cluster() {
        return cluster.get();
    }

    boolean exists(String name) {
        return cluster.get().users().containsKey(name);
    }

    /**
     * The credentials for the SCRAM mechanisms among {@code mechanisms}. They reflect changes of the cluster's users.
     */
    CredentialCache scramCredentials(Collection<String> mechanisms) {
        return new ScramUsers(mechanisms, cluster);
    }

    /** Contains only numbers, no names or passwords. */
    @Override
    public String toString() {
        return cluster.get().toString();
    }
}
