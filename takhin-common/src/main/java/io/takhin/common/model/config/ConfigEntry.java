package io.takhin.common.model.config;

import io.takhin.common.json.Doc;

@Doc("A config with its effective value and where it was set.")
public record ConfigEntry(
        @Doc("Its name in Kafka.") String name,
        @Doc("The effective value.") String value,
        @Doc("Where the value was set.") Source source,
        @Doc("A description.") String documentation) {

    /** Where a value was set. */
    public enum Source {
        /** On the topic. */
        TOPIC,
        /** For the whole cluster. */
        CLUSTER,
        /** The default. */
        DEFAULT
    }
}
