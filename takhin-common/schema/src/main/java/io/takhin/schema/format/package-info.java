/**
 * Parses, prints and compares schemas in Avro, Protobuf and JSON Schema. Pure: nothing here reads a file or the
 * network, apart from the resources of the program.
 */
@NullMarked
package io.takhin.schema.format;

import org.jspecify.annotations.NullMarked;
