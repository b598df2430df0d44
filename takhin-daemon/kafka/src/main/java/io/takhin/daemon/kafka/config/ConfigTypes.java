package io.takhin.daemon.kafka.config;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Maps configs to the value types of Kafka's protocol. */
public final class ConfigTypes {

    private ConfigTypes() {}

    static ConfigType ofTopicConfig(String name) {
        return LogConfig.configType(name).map(ConfigTypes::of).orElse(ConfigType.UNKNOWN);
    }

    /** Converts a type of Kafka's config definitions. */
    public static ConfigType of(ConfigDef.Type type) {
        return switch (type) {
            case BOOLEAN -> ConfigType.BOOLEAN;
            case STRING -> ConfigType.STRING;
            case INT -> ConfigType.INT;
            case SHORT -> ConfigType.SHORT;
            case LONG -> ConfigType.LONG;
            case DOUBLE -> ConfigType.DOUBLE;
            case LIST -> ConfigType.LIST;
            case CLASS -> ConfigType.CLASS;
            case PASSWORD -> ConfigType.PASSWORD;
        };
    }
}
