package io.takhin.daemon.kafka.api;

import java.nio.file.Path;
import java.util.Map;

/**
 * Settings of the Kafka API handlers.
 *
 * @param autoCreateTopics whether to create missing topics on request
 * @param maxFetchBytes maximum size of a Fetch response, in bytes; a single larger batch is still returned
 * @param maxFetchSessions maximum number of incremental fetch sessions (KIP-227)
 * @param maxCreatePartitions maximum number of partitions that one request may create
 * @param logDirectory directory of the partition logs, reported by DescribeLogDirs
 * @param brokerConfigs the node's configs by Kafka's names; read-only
 */
public record KafkaSettings(
        boolean autoCreateTopics,
        int maxFetchBytes,
        int maxFetchSessions,
        int maxCreatePartitions,
        Path logDirectory,
        Map<String, String> brokerConfigs) {

    /** Copies the map. */
    public KafkaSettings {
        brokerConfigs = Map.copyOf(brokerConfigs);
    }
}
