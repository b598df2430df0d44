package io.takhin.cli.record.group;

import io.takhin.cli.client.Credentials;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Authenticates at a Kafka listener with the token of {@code takhin login}, or with the token and CA of a script or a
 * context.
 */
public final class KafkaLogin {

    private static final String MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";

    private KafkaLogin() {}

    /**
     * Configs of Kafka's client for a listener.
     *
     * @param protocol the listener's security protocol, as in the configuration of a node
     * @param addresses the listeners' addresses, HOST:PORT
     * @throws TakhinException with UNAUTHENTICATED if the listener requires a login and no token is stored, with
     *     REFUSED if the token would be sent unencrypted to another machine
     */
    public static Map<String, Object> configs(String protocol, List<String> addresses, Credentials login) {
        var configs = new HashMap<String, Object>();
        configs.put("security.protocol", protocol.replace('-', '_').toUpperCase(Locale.ROOT));
        if (protocol.endsWith("ssl") && !login.ca().isEmpty()) {
            configs.put("ssl.truststore.type", "PEM");
            configs.put("ssl.truststore.certificates", login.ca());
        }
        if (protocol.startsWith("sasl")) {
            var tokens = login.tokens();
            if (tokens == null) {
                throw TakhinException.of(ErrorCode.UNAUTHENTICATED, "the Kafka listener requires a login")
                        .withHint("log in with: takhin login USER; scripts set TAKHIN_TOKEN_FILE");
            }
            if (protocol.equals("sasl-plaintext") && !addresses.stream().allMatch(KafkaLogin::isLoopback)) {
                throw TakhinException.of(
                                ErrorCode.REFUSED,
                                "the Kafka listener has no TLS: the login would be sent unencrypted to "
                                        + String.join(", ", addresses))
                        .withHint("set kafka.protocol to sasl-ssl on the nodes, or run the command on a node");
            }
            configs.put("sasl.mechanism", "OAUTHBEARER");
            configs.put("sasl.jaas.config", MODULE + " required;");
            configs.put("sasl.login.callback.handler.class", TokenSource.class);
            // Get a token up front, so that a failure is reported with its own error. Kafka's client would hide it.
            var _ = tokens.get();
            configs.put(TokenSource.TOKEN, tokens);
        }
        return configs;
    }

    private static boolean isLoopback(String address) {
        try {
            return InetAddress.getByName(Endpoint.parse(address).host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
