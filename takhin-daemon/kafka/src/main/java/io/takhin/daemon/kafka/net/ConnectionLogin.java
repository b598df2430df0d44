package io.takhin.daemon.kafka.net;

import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.core.security.SecurityState;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What the login of a SASL connection is based on: a token, or the password keys of its user. The login becomes invalid
 * when the token is revoked or expires, when the identity provider withdraws its key, and when the user is deleted or
 * gets another password. Owned by the processor's thread.
 */
final class ConnectionLogin {

    private final SaslUsers users;

    /**
     * The users at the time when the connection was accepted. Null once the connection's user is known, which may be
     * some time after the login.
     */
    private @Nullable SecurityState accepted;

    private Map<String, ScramKeys> keys = Map.of();

    /** Called when a connection is accepted. */
    ConnectionLogin(SaslUsers users) {
        this.users = users;
        this.accepted = users.cluster();
    }

    /** Whether the login is still valid. {@code principal} is the user that the connection has authenticated as. */
    boolean isValid(KafkaPrincipal principal) {
        var name = principal.getName();
        if (accepted != null) {
            keys = accepted.keysOf(name);
            accepted = null;
        }
        return principal instanceof TokenPrincipal byToken
                ? users.isValid(byToken.token())
                : users.exists(name) && users.cluster().keysOf(name).equals(keys);
    }
}
