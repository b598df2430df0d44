package io.takhin.schema.format;

import java.util.HashMap;
import java.util.Map;
import org.apache.avro.Schema;

/**
 * Counts the fields of a schema as Avro's reader does: it copies those of a nested record to every place that contains
 * the record. A short schema can so need more memory than there is.
 */
final class AvroSize {

    private static final int FIELDS_MAX = 100_000;

    private final Map<String, Long> records = new HashMap<>();
    private long fields;

    private AvroSize() {}

    /** Throws an exception if a schema has too many fields. Visits each record type once. */
    static void check(Schema schema) {
        new AvroSize().copied(schema);
    }

    /** Counts the fields that Avro's reader copies to each place where this type is used. */
    private long copied(Schema schema) {
        switch (schema.getType()) {
            case RECORD -> {
                // Avro does not copy a record into itself.
                var known = records.putIfAbsent(schema.getFullName(), 1L);
                if (known != null) {
                    return known;
                }
                long all = 1;
                for (var field : schema.getFields()) {
                    all += copied(field.schema());
                }
                records.put(schema.getFullName(), all);
                return counted(all);
            }
            case ARRAY -> counted(copied(schema.getElementType()));
            case MAP -> counted(copied(schema.getValueType()));
            case UNION -> schema.getTypes().forEach(this::copied);
            default -> {}
        }
        return 1;
    }

    private long counted(long more) {
        fields += more;
        if (fields > FIELDS_MAX) {
            throw new IllegalArgumentException(
                    "the schema has more than " + FIELDS_MAX + " fields, including those of nested records");
        }
        return more;
    }
}
