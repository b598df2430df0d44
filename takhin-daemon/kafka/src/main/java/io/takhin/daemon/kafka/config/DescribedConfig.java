package io.takhin.daemon.kafka.config;

import java.util.List;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * A config of a resource.
 *
 * @param value the effective value
 * @param source where the effective value is set
 * @param type the type of its value
 * @param readOnly whether it can't be changed at runtime
 * @param documentation its description
 * @param synonyms all sources of a value, the effective one first
 */
public record DescribedConfig(
        String name,
        String value,
        ConfigSource source,
        ConfigType type,
        boolean readOnly,
        String documentation,
        List<Synonym> synonyms) {

    /** Copies the list. */
    public DescribedConfig {
        synonyms = List.copyOf(synonyms);
    }

    /**
     * A source of the value.
     *
     * @param name the config's name in this source
     * @param value its value in this source
     */
    public record Synonym(String name, String value, ConfigSource source) {}
}
