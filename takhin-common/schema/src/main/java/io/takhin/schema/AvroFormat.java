package io.takhin.schema;

import java.util.HashSet;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.SystemLimitException;

/** Decodes Avro's binary encoding. */
final class AvroFormat {

    static {
        // Avro allocates the announced length before it reads a string, and has no other way to limit it.
        // It reads these properties when it parses the first schema.
        var bytesMax = Long.toString(Math.min(Runtime.getRuntime().maxMemory() / 16, 64 << 20));
        for (var limit : new String[] {
            SystemLimitException.MAX_BYTES_LENGTH_PROPERTY, SystemLimitException.MAX_STRING_LENGTH_PROPERTY
        }) {
            if (System.getProperty(limit) == null) {
                System.setProperty(limit, bytesMax);
            }
        }
    }

    private AvroFormat() {}

    static PayloadFormat of(Registry.Schema schema, Registry registry) {
        var parser = new Schema.Parser();
        parseReferences(parser, schema, registry, new HashSet<>());
        var parsed = parser.parse(schema.text());
        AvroSize.check(parsed);
        return new AvroReader(parsed);
    }

    private static void parseReferences(
            Schema.Parser parser, Registry.Schema schema, Registry registry, Set<Registry.Reference> parsed) {
        for (var reference : schema.references()) {
            if (parsed.add(reference)) {
                var referred = registry.schema(reference);
                parseReferences(parser, referred, registry, parsed);
                parser.parse(referred.text());
            }
        }
    }
}
