package io.takhin.common.config;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/** The former names of keys and sections. They are not accepted, but the error for one names its replacement. */
final class RenamedKeys {

    /** The present name by the former one. */
    static final Map<String, String> PATHS = Map.ofEntries(
            entry("kafka.connectionsMax", "kafka.maxConnections"),
            entry("kafka.connectionsPerAddressMax", "kafka.maxConnectionsPerAddress"),
            entry("kafka.requestBytesMax", "kafka.maxRequestBytes"),
            entry("kafka.otherRequestBytesMax", "kafka.maxOtherRequestBytes"),
            entry("kafka.requestFieldsMax", "kafka.maxRequestFields"),
            entry("kafka.inFlightMax", "kafka.maxInFlight"),
            entry("kafka.fetchBytesMax", "kafka.maxFetchBytes"),
            entry("kafka.fetchSessionsMax", "kafka.maxFetchSessions"),
            entry("kafka.describePartitionsMax", "kafka.maxDescribePartitions"),
            entry("kafka.createPartitionsMax", "kafka.maxCreatePartitions"),
            entry("groups.sizeMax", "groups.maxSize"),
            entry("groups.sessionTimeoutMin", "groups.minSessionTimeout"),
            entry("groups.sessionTimeoutMax", "groups.maxSessionTimeout"),
            entry("groups.offsetMetadataBytesMax", "groups.maxOffsetMetadataBytes"),
            entry("admin.connectionsMax", "admin.maxConnections"),
            entry("admin.connectionsPerAddressMax", "admin.maxConnectionsPerAddress"),
            entry("probes.connectionsMax", "probes.maxConnections"),
            entry("storage.transactionTimeoutMax", "storage.maxTransactionTimeout"),
            entry("page", "ui"),
            entry("page.schemaRegistry", "ui.schemaRegistry"),
            entry("page.schemaRegistryLoginFile", "ui.schemaRegistryLoginFile"));

    private RenamedKeys() {}

    /** The present name of a key or section in a file, if it was renamed. */
    static Optional<String> ofPath(String path) {
        return Optional.ofNullable(PATHS.get(path));
    }

    /** The present name of an environment variable, if its key was renamed. */
    static Optional<String> ofVariable(String variable) {
        return PATHS.entrySet().stream()
                .filter(renamed -> renamed.getKey().contains("."))
                .filter(renamed -> ConfigKey.variable(renamed.getKey()).equals(variable))
                .map(renamed -> ConfigKey.variable(renamed.getValue()))
                .findFirst();
    }
}
