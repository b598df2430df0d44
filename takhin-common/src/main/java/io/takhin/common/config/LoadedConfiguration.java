package io.takhin.common.config;

import java.util.List;

/**
 * A configuration with the origin of each value.
 *
 * @param values each key's value as text, with its origin, in the order of the reference
 */
public record LoadedConfiguration(Configuration configuration, List<Value> values) {

    /** Copies the list. */
    public LoadedConfiguration {
        values = List.copyOf(values);
    }

    /** A value. */
    public record Value(ConfigKey key, String text, Origin origin) {}
}
