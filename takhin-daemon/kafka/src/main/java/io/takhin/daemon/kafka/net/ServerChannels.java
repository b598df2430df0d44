package io.takhin.daemon.kafka.net;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Creates Kafka's channel builders from the listener's security settings. */
final class ServerChannels {

    /** The APIs of the SASL login. The channel handles them before the client is authenticated. */
    private static final List<ApiKeys> LOGIN = List.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    /** Kafka allocates the declared size before the client is authenticated. */
    private static final int LOGIN_BYTES_MAX = 16 << 10;

    private final ListenerSecurity security;
    private final Supplier<ApiVersionCollection> served;
    private final CredentialCache credentials;

    ServerChannels(ListenerSecurity security, Supplier<ApiVersionCollection> served) {
        this.security = security;
        this.served = served;
        var users = security.users();
        this.credentials = users == null ? new CredentialCache() : users.scramCredentials(security.mechanisms());
    }

    /**
     * Validates security settings.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    static void check(ListenerSecurity security) {
        try {
            new ServerChannels(security, ApiVersionCollection::new).builder().close();
        } catch (KafkaException e) {
            Throwable first = e;
            while (first.getCause() != null) {
                first = first.getCause();
            }
            throw new IllegalArgumentException(first.getMessage(), e);
        }
    }

    /** Creates a builder for one selector, which closes it. */
    ChannelBuilder builder() {
        var users = security.users();
        if (users != null) {
            return SaslChannels.of(
                    security, users, configs(security.tls()), LOGIN_BYTES_MAX, credentials, _ -> versions());
        }
        return ChannelBuilders.serverChannelBuilder(
                // The listener name serves only as the prefix of configs, and must match the prefix that
                // ListenerSecurity writes.
                ListenerName.forSecurityProtocol(security.protocol()),
                false,
                security.protocol(),
                configs(security.tls()),
                credentials,
                null,
                Time.SYSTEM,
                new LogContext(),
                _ -> versions());
    }

    /** Kafka's security configs, combined with the given {@code ssl.*} configs. */
    AbstractConfig configs(Map<String, Object> tls) {
        var configs = new HashMap<>(security.configs());
        configs.putAll(tls);
        configs.put(BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG, LOGIN_BYTES_MAX);
        // Kafka would reject a new certificate with other names. The operator has replaced the files on purpose.
        configs.put(BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG, true);
        configs.put(BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG, true);
        return new AbstractConfig(BrokerSecurityConfigs.CONFIG_DEF, configs, false);
    }

    /**
     * The response to ApiVersions before authentication. It includes the APIs of the login. Otherwise clients would use
     * the protocol before KIP-152, which doesn't report a wrong password.
     */
    private ApiVersionsResponse versions() {
        var versions = served.get();
        for (var key : LOGIN) {
            versions.add(new ApiVersion()
                    .setApiKey(key.id)
                    .setMinVersion(key.oldestVersion())
                    .setMaxVersion(key.latestVersion(false)));
        }
        return new ApiVersionsResponse.Builder()
                .setApiVersions(versions)
                .setSupportedFeatures(Features.emptySupportedFeatures())
                .setFinalizedFeatures(Map.of())
                .setFinalizedFeaturesEpoch(ApiVersionsResponse.UNKNOWN_FINALIZED_FEATURES_EPOCH)
                .build();
    }
}
