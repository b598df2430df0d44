package io.takhin.daemon.kafka.net;

import io.takhin.daemon.port.security.IdentityProvider;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;

/**
 * Security settings of the Kafka listener.
 *
 * @param protocol determines whether connections use TLS and SASL
 * @param tls Kafka's configs ssl.*, empty without TLS
 * @param mechanisms the SASL mechanisms for passwords: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; empty without SASL.
 *     OAUTHBEARER is always available for tokens
 * @param users authenticates users; null without SASL
 */
public record ListenerSecurity(
        SecurityProtocol protocol,
        Map<String, Object> tls,
        List<String> mechanisms,
        @Nullable SaslUsers users) {

    private static final String PLAIN = "PLAIN";

    /** The user name is the common name of the client certificate, or the whole subject if it has none. */
    private static final String PRINCIPAL_RULES = "RULE:^CN=([^,]+)(,.*)?$/$1/,DEFAULT";

    /** Copies the collections. */
    public ListenerSecurity {
        tls = Map.copyOf(tls);
        mechanisms = List.copyOf(mechanisms);
    }

    /** Creates settings, with the protocol given by name. */
    public static ListenerSecurity of(
            String protocol, Map<String, Object> tls, List<String> mechanisms, @Nullable SaslUsers users) {
        return new ListenerSecurity(SecurityProtocol.forName(protocol), tls, mechanisms, users);
    }

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a certificate or key is invalid
     */
    public void check() {
        ServerChannels.check(this);
    }

    /** These settings, with which tokens of an identity provider are accepted as well. */
    public ListenerSecurity with(IdentityProvider provider) {
        return users == null ? this : new ListenerSecurity(protocol, tls, mechanisms, users.with(provider));
    }

    /** The login of a new connection; null without SASL. */
    @Nullable
    ConnectionLogin newLogin() {
        return users == null ? null : new ConnectionLogin(users);
    }

    /** Called after a failed login from an address. */
    void loginFailed(String address, @Nullable Exception cause) {
        if (users != null) {
            users.loginFailed(address, cause);
        }
    }

    /** Whether clients authenticate with SASL. */
    boolean usesSasl() {
        return protocol == SecurityProtocol.SASL_SSL || protocol == SecurityProtocol.SASL_PLAINTEXT;
    }

    /** The SASL mechanisms, including the one for tokens. */
    List<String> enabledMechanisms() {
        var enabled = new LinkedHashSet<>(mechanisms);
        enabled.add(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM);
        return List.copyOf(enabled);
    }

    /** Kafka's security configs. Contain no passwords. */
    Map<String, Object> configs() {
        var configs = new HashMap<String, Object>(tls);
        configs.put("ssl.principal.mapping.rules", PRINCIPAL_RULES);
        if (usesSasl()) {
            var enabled = enabledMechanisms();
            configs.put("sasl.enabled.mechanisms", enabled);

            configs.put(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG, TokenPrincipal.Builder.class);
            for (var mechanism : enabled) {
                var prefix = "listener.name." + protocol.name.toLowerCase(Locale.ROOT) + "."
                        + mechanism.toLowerCase(Locale.ROOT) + ".";
                var handler = prefix + "sasl.server.callback.handler.class";
                var module = switch (mechanism) {
                    case PLAIN -> PlainLoginModule.class;
                    case OAuthBearerLoginModule.OAUTHBEARER_MECHANISM -> {
                        configs.put(handler, TokenLogin.class);
                        yield OAuthBearerLoginModule.class;
                    }
                    default -> ScramLoginModule.class;
                };
                configs.put(prefix + "sasl.jaas.config", module.getName() + " required;");
            }
        }
        return configs;
    }

    /** Omits {@code tls}, which contains a private key. */
    @Override
    public String toString() {
        return protocol + " " + mechanisms + ", " + users;
    }
}
