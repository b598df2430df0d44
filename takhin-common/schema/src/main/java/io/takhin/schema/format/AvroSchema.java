package io.takhin.schema.format;

import io.takhin.common.schema.SchemaType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.jspecify.annotations.Nullable;

/** An Avro schema. Compatibility is that of Avro's schema resolution. */
public final class AvroSchema implements ParsedSchema {

    /** The attributes that Avro prints in an order of its own. */
    private static final Set<String> STANDARD = Set.of(
            "type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "size", "default", "order");

    private final String source;
    private final List<AvroSchema> references;
    private final Schema schema;
    private final String text;

    private final @Nullable String flaw;

    private AvroSchema(String source, List<AvroSchema> references, Schema schema, String text, @Nullable String flaw) {
        this.source = source;
        this.references = references;
        this.schema = schema;
        this.text = text;
        this.flaw = flaw;
    }

    static AvroSchema parse(String source, Map<String, ParsedSchema> references) {
        // Enforces the limit on nesting, which Avro's parser lacks.
        var _ = JsonText.read(source);
        var direct = references.values().stream().map(AvroSchema.class::cast).toList();
        try {
            return parse(source, direct, new Schema.Parser(), null);
        } catch (AvroRuntimeException strict) {
            try {
                return parse(
                        source,
                        direct,
                        new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false),
                        String.valueOf(strict.getMessage()));
            } catch (RuntimeException e) {
                throw strict;
            }
        }
    }

    // No other method prints a schema without the definitions of the types that it refers to.
    @SuppressWarnings("deprecation")
    private static AvroSchema parse(
            String source, List<AvroSchema> direct, Schema.Parser parser, @Nullable String flaw) {
        define(parser, direct, new HashSet<>());
        var referenced = List.copyOf(parser.getTypes().values());
        var schema = parser.parse(source);
        AvroSize.check(schema);
        return new AvroSchema(source, direct, schema, schema.toString(referenced, false), flaw);
    }

    @Override
    public Optional<String> flaw() {
        return Optional.ofNullable(flaw);
    }

    private static void define(Schema.Parser parser, List<AvroSchema> schemas, Set<String> defined) {
        for (var each : schemas) {
            if (defined.add(each.source)) {
                define(parser, each.references, defined);
                parser.parse(each.source);
            }
        }
    }

    /** The schema, with the definitions of all types that it refers to. */
    public Schema schema() {
        return schema;
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalized() {
        return JsonText.sorted(JsonText.read(text), STANDARD).toString();
    }

    @Override
    public PayloadFormat payloads() {
        return new AvroPayloads(schema);
    }

    List<Incompatibility> compare(AvroSchema writer) {
        var problems =
                SchemaCompatibility.checkReaderWriterCompatibility(schema, writer.schema)
                        .getResult()
                        .getIncompatibilities()
                        .stream()
                        .map(found -> new Incompatibility(
                                path(found.getLocation()), found.getType().name(), message(found)))
                        .distinct()
                        .toList();
        return problems.isEmpty() ? AvroUnits.problems(schema, writer.schema) : problems;
    }

    private static String message(SchemaCompatibility.Incompatibility found) {
        var reader = found.getReaderFragment().getFullName();
        var writer = found.getWriterFragment().getFullName();
        return switch (found.getType()) {
            case READER_FIELD_MISSING_DEFAULT_VALUE -> "the writer lacks this field, and the reader has no default";
            case NAME_MISMATCH -> "the writer's " + writer + " is named " + reader + " in the reader, without an alias";
            case MISSING_ENUM_SYMBOLS -> "the reader lacks the symbols " + found.getMessage() + ", and has no default";
            case TYPE_MISMATCH -> "the writer's " + writer + " can't be read as " + reader;
            case MISSING_UNION_BRANCH, FIXED_SIZE_MISMATCH -> found.getMessage();
        };
    }

    /** Converts a JSON pointer into the reader's schema to the names of the fields on the way. */
    private String path(String pointer) {
        var path = new StringBuilder(schema.getName());
        var at = schema;
        var previous = "";
        for (var step : pointer.split("/", -1)) {
            if (previous.equals("fields") && at.getType() == Schema.Type.RECORD) {
                var field = at.getFields().get(Integer.parseInt(step));
                path.append('.').append(field.name());
                at = field.schema();
            } else if (step.equals("items") && at.getType() == Schema.Type.ARRAY) {
                at = at.getElementType();
            } else if (step.equals("values") && at.getType() == Schema.Type.MAP) {
                at = at.getValueType();
            }
            previous = step;
        }
        return path.toString();
    }
}
