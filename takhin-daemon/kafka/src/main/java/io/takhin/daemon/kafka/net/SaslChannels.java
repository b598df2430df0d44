package io.takhin.daemon.kafka.net;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import javax.security.auth.Subject;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.authenticator.SaslServerAuthenticator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Kafka's channels with SASL, whose logins do not block the network thread: see {@link SaslLogin}. */
final class SaslChannels extends SaslChannelBuilder {

    private final SecurityProtocol protocol;
    private final SaslUsers users;
    private final int loginBytesMax;
    private final Function<Short, ApiVersionsResponse> versions;

    private SaslChannels(
            ListenerSecurity security,
            SaslUsers users,
            int loginBytesMax,
            Map<String, JaasContext> contexts,
            CredentialCache credentials,
            Function<Short, ApiVersionsResponse> versions) {
        super(
                ConnectionMode.SERVER,
                contexts,
                security.protocol(),
                ListenerName.forSecurityProtocol(security.protocol()),
                false,
                "",
                credentials,
                // Delegation tokens are not supported. Without a cache, a login with one would cause an internal error.
                new DelegationTokenCache(ScramMechanism.mechanismNames()),
                // Clients that log in need no certificate.
                "none",
                Time.SYSTEM,
                new LogContext(),
                versions);
        this.protocol = security.protocol();
        this.users = users;
        this.loginBytesMax = loginBytesMax;
        this.versions = versions;
    }

    /**
     * Creates the channel builder from Kafka's configs.
     *
     * @param loginBytesMax the maximum size of a frame during the login
     */
    static SaslChannels of(
            ListenerSecurity security,
            SaslUsers users,
            AbstractConfig config,
            int loginBytesMax,
            CredentialCache credentials,
            Function<Short, ApiVersionsResponse> versions) {
        var listener = ListenerName.forSecurityProtocol(security.protocol());
        var configs = config.valuesWithPrefixOverride(listener.configPrefix());
        config.originals().forEach(configs::putIfAbsent);
        var contexts = new HashMap<String, JaasContext>();
        for (var mechanism : security.enabledMechanisms()) {
            contexts.put(mechanism, JaasContext.loadServerContext(listener, mechanism, configs));
        }
        var channels = new SaslChannels(security, users, loginBytesMax, contexts, credentials, versions);
        channels.configure(configs);
        return channels;
    }

    @Override
    protected SaslServerAuthenticator buildServerAuthenticator(
            Map<String, ?> configs,
            Map<String, AuthenticateCallbackHandler> handlers,
            String id,
            TransportLayer transport,
            Map<String, Subject> subjects,
            Map<String, Long> reauthenticationMs,
            ChannelMetadataRegistry metadata) {
        var login = new SaslLogin(users, transport.socketChannel().socket().getInetAddress());
        var own = new HashMap<>(handlers);
        own.replace(PlainSaslServer.PLAIN_MECHANISM, login);
        own.replace(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM, login);
        return new SaslServerAuthenticator(
                configs,
                own,
                id,
                subjects,
                null,
                listenerName(),
                protocol,
                new SaslTransport(transport, id, loginBytesMax, login::check),
                reauthenticationMs,
                metadata,
                Time.SYSTEM,
                versions) {

            @Override
            public void authenticate() throws IOException {
                try {
                    super.authenticate();
                } catch (AuthenticationException e) {
                    login.ended(false);
                    throw e;
                } catch (StackOverflowError e) {
                    // Kafka's patterns for messages of SCRAM and OAUTHBEARER recurse for each character.
                    login.ended(false);
                    throw new SaslAuthenticationException("the message is too long", e);
                }
                if (complete()) {
                    login.ended(true);
                }
            }
        };
    }
}
