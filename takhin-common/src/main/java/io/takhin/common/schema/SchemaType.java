package io.takhin.common.schema;

/** The language of a schema. The names are those of the registry's API. */
public enum SchemaType {
    /** Apache Avro. */
    AVRO,
    /** Protocol Buffers: the text of a file, or its {@code FileDescriptorProto} in base64. */
    PROTOBUF,
    /** JSON Schema, drafts 4 to 2020-12. */
    JSON
}
