package io.takhin.common.schema;

/** Encodes keys or values with one schema. Used by one thread. */
@FunctionalInterface
public interface SchemaEncoder {

    /**
     * Encodes JSON in UTF-8, and puts the schema's id before it.
     *
     * @throws IllegalArgumentException naming the field, if the JSON does not match the schema
     */
    byte[] fromJson(byte[] json);
}
