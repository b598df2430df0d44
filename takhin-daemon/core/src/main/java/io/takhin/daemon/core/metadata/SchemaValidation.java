package io.takhin.daemon.core.metadata;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a topic demands of the schemas of its records. Its configs are takhin's own, and have no defaults.
 *
 * @param refuses whether a batch with a violation is refused, instead of being counted only
 */
public record SchemaValidation(Demand key, Demand value, boolean refuses) {

    public static final String KEY = "schema.validation.key";
    public static final String VALUE = "schema.validation.value";
    public static final String ACTION = "schema.validation.action";

    /** A topic without demands. */
    public static final SchemaValidation NONE = new SchemaValidation(Demand.NONE, Demand.NONE, true);

    /** What a key or value that is not null must meet. */
    public enum Demand {
        /** Nothing. */
        NONE,
        /** It names a schema that is a version of the topic's subject. */
        ID,
        /** It also matches that schema. */
        DECODE
    }

    /** Reads the valid configs of a topic. */
    public static SchemaValidation of(Map<String, String> configs) {
        var key = demand(configs.get(KEY));
        var value = demand(configs.get(VALUE));
        return key == Demand.NONE && value == Demand.NONE
                ? NONE
                : new SchemaValidation(key, value, !"count".equals(configs.get(ACTION)));
    }

    private static Demand demand(@Nullable String text) {
        return "id".equals(text) ? Demand.ID : "decode".equals(text) ? Demand.DECODE : Demand.NONE;
    }

    /** Whether there is any demand. */
    public boolean isOn() {
        return key != Demand.NONE || value != Demand.NONE;
    }
}
