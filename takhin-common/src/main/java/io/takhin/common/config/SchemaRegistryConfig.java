package io.takhin.common.config;

import io.takhin.common.json.Doc;

/** Section {@code schemaRegistry}. */
@Doc("The built-in schema registry.")
public record SchemaRegistryConfig(
        @Setting(value = OFF, dev = AUTO)
        @Doc("Listen address of the schema registry: HOST:PORT, or HOST for port 8081. With off the node serves no"
                + " registry, and another registry can own the topic _schemas. With auto it listens on 127.0.0.1:8081,"
                + " or on a free port if that one is taken. Turn it on or off on all nodes alike.")
        String listen) {

    /** No registry. */
    public static final String OFF = "off";

    /** The default port on the loopback address, or else any free one. */
    public static final String AUTO = "auto";
}
