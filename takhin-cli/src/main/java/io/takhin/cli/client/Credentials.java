package io.takhin.cli.client;

import io.takhin.cli.user.SavedLogin;
import io.takhin.common.admin.client.Login;
import io.takhin.common.admin.client.ServerTrust;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a command uses to connect to a cluster.
 *
 * @param tokens returns a current token, and may block for that; null to connect without a login
 * @param ca the certificate of the cluster's CA in PEM, empty for plain connections
 */
public record Credentials(@Nullable Supplier<String> tokens, String ca) {

    /** The credentials of a stored login. */
    public static Credentials of(SavedLogin saved) {
        return new Credentials(saved.token().isEmpty() ? null : saved::token, saved.ca());
    }

    Login login() {
        return new Login(ca.isEmpty() ? null : ServerTrust.of(ca), tokens);
    }
}
