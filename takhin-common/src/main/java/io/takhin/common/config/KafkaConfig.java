package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Section {@code kafka}. */
@Doc("The listener for Kafka clients.")
public record KafkaConfig(
        @Setting("127.0.0.1:9092") @Doc("Listen address for Kafka clients; port 0 picks a free one.")
        HostPort listen,

        @Setting("")
        @Doc("Address that clients connect to, HOST:PORT; empty for the listen address. Required when"
                + " that is a wildcard such as 0.0.0.0.")
        String advertised,

        @Setting("plaintext")
        @Doc("Security of connections: TLS (ssl), login by name and password (sasl), both or neither. With"
                + " sasl-plaintext the traffic is not encrypted, with PLAIN not even the passwords.")
        Protocol protocol,

        @Setting("")
        @Doc("PEM file with this node's certificate and its chain, for ssl and sasl-ssl. The files for TLS are"
                + " reloaded within seconds of a change. If this and tlsKeyFile are empty: the certificate that the"
                + " cluster's own CA issued to the node.")
        String tlsCertificateFile,

        @Setting("")
        @Doc("PEM file with its private key: PKCS #8 without a password, readable only by its owner (chmod 600).")
        String tlsKeyFile,

        @Setting("none")
        @Doc("Client certificates: none ignores them, requested verifies one if it is sent, required"
                + " refuses clients without one.")
        ClientAuth tlsClientAuth,

        @Setting("")
        @Doc("PEM file with the CAs that sign client certificates. Required unless" + " tlsClientAuth is none.")
        String tlsClientCaFile,

        @Setting("SCRAM-SHA-256,SCRAM-SHA-512")
        @Doc("SASL mechanisms for sasl-plaintext and sasl-ssl: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512. OAUTHBEARER,"
                + " for tokens, is always available; name only that one to allow no passwords.")
        List<String> saslMechanisms,

        @Setting("")
        @Doc("Additional listeners by name, e.g. for clients outside the network. Each has the keys above with the"
                + " same defaults, and must have the same name on all nodes: clients get the addresses of the listener"
                + " that they connected to. The limits below apply to all listeners together.")
        Map<String, ListenerConfig> listeners,

        @Limit("a new connection replaces one that has sent no request but ApiVersions yet, after its login; without"
                + " one, it is closed")
        @Setting(value = "10000", min = "1", max = "1000000")
        @Doc("Maximum number of connections.")
        int maxConnections,

        @Limit("as maxConnections")
        @Setting(value = "5000", min = "1", max = "1000000")
        @Doc("Maximum number of connections from one address.")
        int maxConnectionsPerAddress,

        @Limit("the connection is closed")
        @Setting(value = "10m", min = "1s", max = "1d")
        @Doc("Connections without traffic are closed after this time.")
        Duration idleTimeout,

        @Limit("the connection is closed")
        @Setting(value = "1m", min = "1s", max = "1h")
        @Doc("Maximum time until the first request of a connection, and from the first to the last byte of a"
                + " request; then the connection is closed.")
        Duration receiveTimeout,

        @Limit("refused with MESSAGE_TOO_LARGE")
        @Setting(value = "100MiB", min = "4MiB", max = "1GiB")
        @Doc("Maximum size of a produce request, and at most a fifth of the heap. Record batches are also limited"
                + " by the topic's max.message.bytes. Larger ones are refused with MESSAGE_TOO_LARGE.")
        DataSize maxRequestBytes,

        @Limit("the connection is closed")
        @Setting(value = "4MiB", min = "64KiB", max = "1GiB")
        @Doc("Maximum size of all other requests; a larger one closes its connection. At most maxRequestBytes.")
        DataSize maxOtherRequestBytes,

        @Limit("no further request is read until memory is free")
        @Setting(value = "96MiB", min = "4MiB", max = "64GiB")
        @Doc("Memory for all requests together, half of it for those from one address; when it is used up, no"
                + " request is read until some is free. Requests above 8 MiB have memory of their own.")
        DataSize requestMemory,

        @Limit("the response is cut off there")
        @Setting(value = "55MiB", min = "1KiB", max = "1GiB")
        @Doc("Maximum size of a fetch response; a single larger batch is returned nevertheless.")
        DataSize maxFetchBytes,

        @Limit("consumers fetch without a session")
        @Setting(value = "1000", min = "0", max = "1000000")
        @Doc("Maximum number of fetch sessions, in which consumers send only changes.")
        int maxFetchSessions,

        @Limit("refused with POLICY_VIOLATION")
        @Setting(value = "10000", min = "1", max = "1000000")
        @Doc("Maximum number of partitions that one request may create; a larger request is refused with"
                + " POLICY_VIOLATION. A topic can have at most 100000.")
        int maxCreatePartitions) {

    /** Copies the collections. */
    public KafkaConfig {
        saslMechanisms = List.copyOf(saslMechanisms);
        listeners = Collections.unmodifiableMap(new TreeMap<>(listeners));
    }

    /**
     * All listeners by name: the one of this section, named {@link ListenerConfig#DEFAULT_NAME}, and the additional
     * ones.
     */
    public Map<String, ListenerConfig> allListeners() {
        var all = new LinkedHashMap<String, ListenerConfig>();
        all.put(
                ListenerConfig.DEFAULT_NAME,
                new ListenerConfig(
                        listen,
                        advertised,
                        protocol,
                        tlsCertificateFile,
                        tlsKeyFile,
                        tlsClientAuth,
                        tlsClientCaFile,
                        saslMechanisms));
        listeners.forEach(all::putIfAbsent);
        return Collections.unmodifiableMap(all);
    }

    /** Security protocols, named as in Kafka. */
    public enum Protocol {
        /** Neither TLS nor login. */
        PLAINTEXT,
        /** TLS. */
        SSL,
        /** Login. */
        SASL_PLAINTEXT,
        /** TLS and login. */
        SASL_SSL;

        /** Whether there is TLS. */
        public boolean withTls() {
            return this == SSL || this == SASL_SSL;
        }

        /** Whether clients must log in. */
        public boolean usesSasl() {
            return this == SASL_PLAINTEXT || this == SASL_SSL;
        }
    }

    /** Use of client certificates, named as in Kafka. */
    public enum ClientAuth {
        /** Not requested. */
        NONE,
        /** Optional. */
        REQUESTED,
        /** Required. */
        REQUIRED
    }
}
