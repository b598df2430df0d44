package io.takhin.common.config;

import java.util.List;

/**
 * Settings of one Kafka listener. The listeners in {@code kafka.listeners} have the same keys and defaults as section
 * {@code kafka} itself.
 */
public record ListenerConfig(
        HostPort listen,
        String advertised,
        KafkaConfig.Protocol protocol,
        String tlsCertificateFile,
        String tlsKeyFile,
        KafkaConfig.ClientAuth tlsClientAuth,
        String tlsClientCaFile,
        List<String> saslMechanisms) {

    /** The name of the listener that section {@code kafka} itself configures. */
    public static final String DEFAULT_NAME = "default";

    /** Copies the list. */
    public ListenerConfig {
        saslMechanisms = List.copyOf(saslMechanisms);
    }

    /** The section that configures a listener, for messages. */
    public static String section(String name) {
        return name.equals(DEFAULT_NAME) ? "kafka" : "kafka.listeners." + name;
    }
}
