package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.util.Map;

/** Section {@code topics}. */
@Doc("Defaults for topics.")
public record TopicsConfig(
        @Setting(value = "1", min = "1", max = "100000") @Doc("Number of partitions.")
        int partitions,

        @Setting(value = "3", min = "1", max = "1000") @Doc("Replication factor, limited by the number of voters.")
        int replicationFactor,

        @Setting(value = "false", dev = "true") @Doc("Whether producing to a missing topic creates it.")
        boolean autoCreate,

        @Setting("")
        @Doc("Default topic configs of a new cluster, named as in Kafka, such as retention.ms. After the founding, use"
                + " takhin topic set-defaults; the health warns if a value here differs from the cluster's.")
        Map<String, String> configs) {

    /** Copies the map. */
    public TopicsConfig {
        configs = Map.copyOf(configs);
    }
}
