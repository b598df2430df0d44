package io.takhin.daemon.admin.access;

import io.takhin.common.admin.security.OidcLogin;
import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Call;
import java.time.Instant;

/**
 * Methods oidc.describe and oidc.login. The node requests the token, not the browser, so that the web UI connects to no
 * other site, and the provider needs to allow no other origin.
 */
public record OidcHandlers(AdminSecurity security) {

    /** The user name for token logins. They name no user, so their failures count against the client's address. */
    private static final String NO_USER = "";

    public OidcLogin.Description describe(OidcLogin.DescribeRequest request, Call call) {
        return new OidcLogin.Description(security.provider()
                .flatMap(provider -> call.result(provider.forWebUi()))
                .orElse(null));
    }

    public TokenCreate.Reply login(OidcLogin.Request request, Call call) {
        var provider = security.provider()
                .orElseThrow(() -> TakhinException.of(ErrorCode.REFUSED, "this node has no identity provider"));
        var address = call.caller().address();
        var _ = call.result(security.logins().turn(address, NO_USER).thenApply(_ -> true));
        try {
            var token = call.result(provider.redeem(request));
            var user = call.result(provider.verify(token));
            security.logins().ended(address, NO_USER, true);
            return new TokenCreate.Reply(
                    "", user.name(), Instant.ofEpochMilli(user.expiresAtMs()).toString(), token);
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.UNAUTHENTICATED) {
                security.logins().ended(address, NO_USER, false);
                security.audit().loginFailed(address.getHostAddress(), e.error().message());
            }
            throw e;
        }
    }
}
