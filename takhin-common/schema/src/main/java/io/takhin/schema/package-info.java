/** Decodes Avro, Protobuf and JSON in the wire format of Confluent's schema registry, through its HTTP API. */
@NullMarked
package io.takhin.schema;

import org.jspecify.annotations.NullMarked;
