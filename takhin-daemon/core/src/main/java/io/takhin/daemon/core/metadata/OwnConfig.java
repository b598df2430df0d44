package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * A topic config that Kafka does not have. It can be set only on single topics, and is listed only where it is set.
 *
 * @param values all valid values
 */
public record OwnConfig(String name, List<String> values, String documentation) {

    /** All of them. */
    public static final List<OwnConfig> ALL = List.of(
            new OwnConfig(
                    TopicState.PROTECTION,
                    List.of("true", "false"),
                    "Whether requests to delete the topic or its records are refused. Retention and compaction still"
                            + " apply."),
            new OwnConfig(
                    SchemaValidation.KEY,
                    List.of("none", "id", "decode"),
                    "With id, each key must name a schema of the subject TOPIC-key; with decode, it must also match"
                            + " the schema."),
            new OwnConfig(
                    SchemaValidation.VALUE,
                    List.of("none", "id", "decode"),
                    "With id, each value must name a schema of the subject TOPIC-value; with decode, it must also"
                            + " match the schema."),
            new OwnConfig(
                    SchemaValidation.ACTION,
                    List.of("refuse", "count"),
                    "Whether a batch that violates the schema validation is refused, or its records are only"
                            + " counted."));

    /** Whether a config is one of these. */
    public static boolean isOwn(String name) {
        return ALL.stream().anyMatch(config -> config.name.equals(name));
    }
}
