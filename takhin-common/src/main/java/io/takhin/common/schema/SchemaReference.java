package io.takhin.common.schema;

import io.takhin.common.json.Doc;

@Doc("A schema that another one uses.")
public record SchemaReference(
        @Doc("Its name in the referring schema: a full name in Avro, an import in Protobuf, a $ref in JSON Schema.")
        String name,

        @Doc("Its subject.") String subject,

        @Doc("Its version; in a request, 0 or omitted for the latest.")
        int version) {}
