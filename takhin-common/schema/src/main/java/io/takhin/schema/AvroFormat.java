package io.takhin.schema;

import io.takhin.schema.format.AvroSchema;
import io.takhin.schema.format.ParsedSchema;
import io.takhin.schema.format.SchemaType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Decodes Avro's binary encoding. */
final class AvroFormat {

    private AvroFormat() {}

    static PayloadFormat of(Registry.Schema schema, Registry registry) {
        return new AvroReader(((AvroSchema) parse(schema, registry, new HashMap<>())).schema());
    }

    private static ParsedSchema parse(
            Registry.Schema schema, Registry registry, Map<Registry.Reference, ParsedSchema> parsed) {
        var references = new LinkedHashMap<String, ParsedSchema>();
        for (var reference : schema.references()) {
            var known = parsed.get(reference);
            if (known == null) {
                known = parse(registry.schema(reference), registry, parsed);
                parsed.put(reference, known);
            }
            references.put(reference.name(), known);
        }
        return ParsedSchema.parse(SchemaType.AVRO, schema.text(), references);
    }
}
