package io.takhin.common.config;

import io.takhin.common.json.Doc;

/** Section {@code ui}. */
@Doc("The web UI, which the admin listener serves.")
public record WebUiConfig(
        @Setting("")
        @Doc("Address of a schema registry with the HTTP API of Confluent's, such as http://registry:8081, to show"
                + " keys and values in Avro and Protobuf as JSON. Empty for the built-in registry. The node contacts no"
                + " other address for this.")
        String schemaRegistry,

        @Setting("")
        @Doc("File with USER:PASSWORD for the schema registry, readable only by its owner (chmod 600). Empty without a"
                + " login.")
        String schemaRegistryLoginFile,

        @Setting("false")
        @Doc("Whether the node refuses all changes from its web UI: producing records, moving offsets, and creating and"
                + " altering topics.")
        boolean readOnly) {}
