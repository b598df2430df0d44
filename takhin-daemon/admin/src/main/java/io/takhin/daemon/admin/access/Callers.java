package io.takhin.daemon.admin.access;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.admin.http.Peer;
import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.port.security.TokenText;
import java.time.Duration;
import java.util.Optional;

/** Authenticates requests by UNIX socket or token. Others are anonymous. */
public record Callers(AdminSecurity security) {

    private static final String BEARER = "Bearer ";

    /**
     * How long to wait for verification. A token with an unknown signing key waits for the identity provider's keys.
     */
    private static final Duration VERIFICATION_MAX = Duration.ofSeconds(30);

    /**
     * The permissions of the client.
     *
     * @throws TakhinException UNAUTHENTICATED for an invalid token; UNAUTHORIZED for an unencrypted connection from
     *     another machine if the cluster enforces permissions
     */
    public Permits of(HttpExchange exchange) {
        var peer = exchange.peer();
        if (peer.localUser() != null) {
            return new Permits(
                    security.access(),
                    security.anonymous(),
                    new Caller(Acl.USER + "local:" + peer.localUser(), peer.address(), true));
        }
        if (!security.access().known()) {
            // Tokens can't be checked yet. The client counts as anonymous, so that a valid token is not rejected.
            return new Permits(
                    security.access(), security.anonymous(), new Caller(Caller.ANONYMOUS, peer.address(), false));
        }
        requireTls(peer);
        var header = credentials(exchange);
        var caller =
                header.isEmpty() ? new Caller(Caller.ANONYMOUS, peer.address(), false) : caller(header.get(), peer);
        return new Permits(security.access(), security.anonymous(), caller);
    }

    private Caller caller(String header, Peer peer) {
        var token = header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
        if (security.provider().isEmpty() || TokenText.isOwn(token)) {
            return new Caller(Acl.USER + user(token, peer), peer.address(), false);
        }
        try {
            var user = Call.within(VERIFICATION_MAX)
                    .result(security.provider().get().verify(token));
            return new Caller(Acl.USER + user.name(), peer.address(), false, user.groups());
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.UNAUTHENTICATED) {
                security.audit()
                        .loginFailed(peer.address().getHostAddress(), e.error().message());
            }
            throw e;
        }
    }

    private static Optional<String> credentials(HttpExchange exchange) {
        // Basic credentials are meant for a reverse proxy. They occupy the Authorization header, so the web UI sends
        // its token in a separate header.
        return exchange.field("Takhin-Authorization")
                .or(() -> exchange.field("Authorization").filter(value -> !value.startsWith("Basic ")));
    }

    /** Whether a request, which {@link #of} has accepted, was sent with the token of this id. */
    public static boolean usesToken(HttpExchange exchange, String id) {
        return credentials(exchange)
                .filter(header -> header.startsWith(BEARER))
                .flatMap(header -> TokenText.parse(header.substring(BEARER.length())))
                .filter(token -> token.id().equals(id))
                .isPresent();
    }

    void requireTls(Peer peer) {
        if (!peer.secured()
                && !peer.address().isLoopbackAddress()
                && security.state().get().authorization() == Authorization.ENFORCE) {
            security.audit().loginFailed(peer.address().getHostAddress(), "unencrypted connection");
            throw TakhinException.of(
                            ErrorCode.UNAUTHORIZED, "this cluster rejects unencrypted connections from other machines")
                    .withHint("connect with TLS: takhin login --ca FILE");
        }
    }

    private String user(String text, Peer peer) {
        var token =
                TokenText.find(text, security.state().get(), security.clock().millis());
        return token.map(AccessToken::user).orElseThrow(() -> {
            security.audit().loginFailed(peer.address().getHostAddress(), "token");
            return TakhinException.of(ErrorCode.UNAUTHENTICATED, "the token is invalid or expired")
                    .withHint("log in again with: takhin login");
        });
    }
}
