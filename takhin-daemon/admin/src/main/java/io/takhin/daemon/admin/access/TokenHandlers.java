package io.takhin.daemon.admin.access;

import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.admin.security.TokenList;
import io.takhin.common.admin.security.TokenRevoke;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.core.security.SecurityChange.AddToken;
import io.takhin.daemon.core.security.SecurityChange.RevokeToken;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.security.TokenText;
import java.time.Duration;
import java.time.Instant;

/** Methods login, token.create, token.list and token.revoke. */
public record TokenHandlers(Metadata backend, AdminSecurity security) {

    private static final Duration LOGIN_TTL = Duration.ofHours(12);
    private static final Duration TTL_MAX = Duration.ofDays(3650);

    public TokenCreate.Reply login(UserLogin.Request request, Call call) {
        var user = request.user();
        var address = call.caller().address();
        var keys = backend.metadata().security().keysOf(user);
        boolean matches = call.result(security.logins()
                .check(address, user, request.password(), passwords -> passwords.matches(keys, request.password())));
        if (matches) {
            var token = TokenText.generate();
            var stored = stored(user, token, LOGIN_TTL);
            var after = call.change(backend.changeSecurity(new AddToken(token.id(), stored), call.options(false)));
            if (after.keysOf(user).equals(keys)) {
                return reply(token, stored);
            }
            // The password was changed concurrently. That change revoked the user's tokens before the new token
            // existed, so revoke the new token here.
            call.change(backend.changeSecurity(new RevokeToken(token.id()), call.options(false)));
        }
        security.audit().loginFailed(address.getHostAddress(), "password of " + user);
        throw TakhinException.of(ErrorCode.UNAUTHENTICATED, "wrong user name or password");
    }

    public TokenCreate.Reply create(TokenCreate.Request request, Call call) {
        var ttl = Duration.ofMillis(request.ttlMs());
        if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(TTL_MAX) > 0) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "the lifetime of a token must be positive and at most " + TTL_MAX.toDays() + " days");
        }
        var token = TokenText.generate();
        var stored = stored(request.user(), token, ttl);
        call.change(backend.changeSecurity(new AddToken(token.id(), stored), call.options(request.dryRun())));
        return request.dryRun()
                ? new TokenCreate.Reply("", stored.user(), time(stored.expiresAtMs()), "")
                : reply(token, stored);
    }

    private AccessToken stored(String user, TokenText token, Duration ttl) {
        long now = security.clock().millis();
        return new AccessToken(user, token.hash(), now, now + ttl.toMillis());
    }

    private static TokenCreate.Reply reply(TokenText token, AccessToken stored) {
        return new TokenCreate.Reply(token.id(), stored.user(), time(stored.expiresAtMs()), token.text());
    }

    public TokenList.Reply list(TokenList.Request request, Call call) {
        long now = security.clock().millis();
        var tokens = call.read(backend.refresh(call.left())).security().tokens();
        return new TokenList.Reply(tokens.entrySet().stream()
                .filter(token -> token.getValue().expiresAtMs() > now)
                .map(token -> new TokenList.Token(
                        token.getKey(),
                        token.getValue().user(),
                        time(token.getValue().createdAtMs()),
                        time(token.getValue().expiresAtMs())))
                .toList());
    }

    public TokenRevoke.Reply revoke(TokenRevoke.Request request, Call call) {
        var token = call.read(backend.refresh(call.left())).security().tokens().get(request.id());
        if (token == null) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "unknown token " + request.id())
                    .withHint("list the tokens with: takhin token list");
        }
        call.change(backend.changeSecurity(new RevokeToken(request.id()), call.options(request.dryRun())));
        return new TokenRevoke.Reply(request.id(), token.user(), request.dryRun());
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }
}
