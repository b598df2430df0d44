package io.takhin.daemon.admin.access;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.port.security.TokenText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Authenticates like {@link Callers}, and also by a password or token in HTTP's Basic scheme (RFC 7617), which is what
 * the clients of schema registries send. Thread-safe.
 */
public final class BasicLogins {

    private static final String BASIC = "Basic ";
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(15);

    /**
     * A password that was correct. Clients send it with each request, and a check takes milliseconds.
     *
     * @param keys the user's keys at that time
     * @param hash of the password, salted with those keys
     */
    private record Verified(Object keys, String hash) {}

    private final AdminSecurity security;
    private final Callers callers;
    private final Map<String, Verified> verified = new ConcurrentHashMap<>();

    /** Uses the users and tokens of the cluster. */
    public BasicLogins(AdminSecurity security) {
        this.security = security;
        this.callers = new Callers(security);
    }

    /**
     * The sender of a request.
     *
     * @throws TakhinException as {@link Callers#of} does; with OVERLOADED after too many wrong passwords
     */
    public Caller of(HttpExchange exchange) {
        var header = exchange.field("Authorization").filter(value -> value.startsWith(BASIC));
        // Applications may still send the login of an earlier registry to a cluster without permissions.
        if (header.isEmpty() || !security.access().active()) {
            return callers.of(exchange).caller();
        }
        var peer = exchange.peer();
        callers.requireTls(peer);
        var login = decoded(header.get().substring(BASIC.length()).strip());
        int colon = login.indexOf(':');
        var user = login.substring(0, Math.max(0, colon));
        var password = login.substring(colon + 1);
        var state = security.state().get();
        var token = TokenText.find(password, state, security.clock().millis());
        if (token.isPresent()) {
            return new Caller(Acl.USER + token.get().user(), peer.address(), false);
        }
        var keys = state.keysOf(user);
        var attempt = new Verified(keys, hash(keys.hashCode() + login));
        exchange.makeReplaceable();
        if (attempt.equals(verified.get(user))) {
            // Guessing must not be faster while the correct password is remembered.
            var _ = Call.within(CHECK_TIMEOUT)
                    .result(security.logins().turn(peer.address(), user).thenApply(_ -> true));
        } else {
            var check = security.logins().check(peer.address(), user, password, known -> known.matches(keys, password));
            if (!Call.within(CHECK_TIMEOUT).result(check)) {
                security.audit().loginFailed(peer.address().getHostAddress(), "password of " + user);
                throw TakhinException.of(ErrorCode.UNAUTHENTICATED, "wrong user name or password");
            }
            verified.keySet().retainAll(state.users().keySet());
            verified.put(user, attempt);
        }
        return new Caller(Acl.USER + user, peer.address(), false);
    }

    private static String hash(String text) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String decoded(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.UNAUTHENTICATED, "the Basic credentials are not in base64", e);
        }
    }
}
