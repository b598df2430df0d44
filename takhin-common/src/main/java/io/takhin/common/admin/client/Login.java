package io.takhin.common.admin.client;

import org.jspecify.annotations.Nullable;

/**
 * How a client authenticates over TCP.
 *
 * @param token the token of {@code takhin login} or {@code takhin token create}; null without a login
 * @param tls the CAs to verify the server with; null for plain connections
 */
public record Login(@Nullable String token, @Nullable ServerTrust tls) {

    /** No login, plain connections. */
    public static final Login NONE = new Login(null, null);

    /** Omits the token. */
    @Override
    public String toString() {
        return (token == null ? "no token" : "a token") + (tls == null ? ", plain" : ", TLS");
    }
}
