package io.takhin.common.admin.mirror;

import io.takhin.common.json.Doc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How nodes connect to the source of a mirror. It has secrets, so no reply contains it. */
@Doc("How nodes connect to the source of a mirror.")
public record MirrorSource(
        @Doc("Kafka addresses of the source, HOST:PORT.") List<String> servers,

        @Doc("The TLS settings; absent for unencrypted connections.") @Nullable
        Tls tls,

        @Doc("The login; absent for none.") @Nullable Sasl sasl) {

    /** The supported SASL mechanisms. */
    public static final List<String> MECHANISMS = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");

    /** Copies the list. */
    public MirrorSource {
        servers = List.copyOf(servers);
    }

    @Doc("TLS settings.")
    public record Tls(
            @Doc("The trusted CAs as PEM text; empty for those of the JDK.")
            String cas,

            @Doc("The client certificate with its issuers as PEM text; empty for none.")
            String certificate,

            @Doc("Its private key as PEM text, PKCS #8 without a password; empty for none.")
            String key,

            @Doc("Whether to accept certificates that are issued for another host.")
            boolean skipHostCheck) {

        /** Omits the key. */
        @Override
        public String toString() {
            return "TLS";
        }
    }

    @Doc("A SASL login.")
    public record Sasl(
            @Doc("PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.")
            String mechanism,

            @Doc("The user, or the OAuth client id; empty with a fixed token.")
            String user,

            @Doc("The password, the OAuth client secret, or a fixed token.")
            String secret,

            @Doc("The OAuth token endpoint; empty if the secret is the token.")
            String tokenUrl,

            @Doc("The OAuth scope; empty for none.") String scope,

            @Doc("The SASL extensions of an OAUTHBEARER login, by name; absent for none.") @Nullable
            Map<String, String> extensions) {

        /** Copies the map. */
        public Sasl {
            extensions = extensions == null || extensions.isEmpty()
                    ? null
                    : Collections.unmodifiableMap(new TreeMap<>(extensions));
        }

        /** A login without extensions. */
        public Sasl(String mechanism, String user, String secret, String tokenUrl, String scope) {
            this(mechanism, user, secret, tokenUrl, scope, null);
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return mechanism;
        }
    }
}
