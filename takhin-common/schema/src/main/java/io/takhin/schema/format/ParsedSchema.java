package io.takhin.schema.format;

import io.takhin.common.config.Limit;
import io.takhin.common.schema.SchemaType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A valid schema with its references. Not thread-safe. */
public sealed interface ParsedSchema permits AvroSchema, ProtobufSchema, JsonSchema {

    /** Maximum length of a schema, in characters. */
    @Limit(of = "Characters of a schema", value = "refused with HTTP status 422")
    int CHARS_MAX = 1 << 20;

    /** Maximum nesting of JSON values in a schema, and of Protobuf messages. */
    @Limit(of = "Nesting within a schema", value = "refused with HTTP status 422")
    int DEPTH_MAX = 200;

    /**
     * Parses a schema.
     *
     * @param references the schemas that the text may use, by the name under which it does
     * @throws InvalidSchemaException if the text is invalid or exceeds a limit
     */
    static ParsedSchema parse(SchemaType type, String text, Map<String, ParsedSchema> references) {
        if (text.isBlank()) {
            throw new InvalidSchemaException("the schema is empty");
        }
        requireLength(text);
        references.forEach((name, reference) -> {
            if (reference.type() != type) {
                throw new InvalidSchemaException(
                        "reference " + name + " has the type " + reference.type() + " instead of " + type);
            }
        });
        try {
            ParsedSchema parsed = switch (type) {
                case AVRO -> AvroSchema.parse(text, references);
                case PROTOBUF -> ProtobufSchema.parse(text, references);
                case JSON -> JsonSchema.parse(text, references);
            };
            // The canonical text may be longer, and must be accepted when it is parsed again.
            requireLength(parsed.text());
            return parsed;
        } catch (InvalidSchemaException e) {
            throw e;
        } catch (RuntimeException e) {
            // The libraries report invalid input with many types of exceptions.
            throw new InvalidSchemaException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        } catch (StackOverflowError e) {
            throw new InvalidSchemaException("the schema is nested too deeply", e);
        }
    }

    private static void requireLength(String text) {
        if (text.length() > CHARS_MAX) {
            throw new InvalidSchemaException(
                    "the schema has " + text.length() + " characters; the limit is " + CHARS_MAX);
        }
    }

    /** Why a new subject must not get this schema, although it can be used and older libraries have accepted it. */
    default Optional<String> flaw() {
        return Optional.empty();
    }

    /** The language. */
    SchemaType type();

    /** The canonical text: the same for sources that differ only in layout, comments and the spelling of names. */
    String text();

    /** Like {@link #text}, but also the same for sources that differ in an order without a meaning. */
    String normalized();

    /** The format of its keys and values. */
    PayloadFormat payloads();

    /** Indents the text of an Avro or JSON schema. Returns any other text unchanged. */
    static String indented(SchemaType type, String text) {
        try {
            return type == SchemaType.PROTOBUF ? text : JsonText.indented(JsonText.read(text));
        } catch (InvalidSchemaException e) {
            return text;
        }
    }

    /** Why this schema can't read all data that was written with another one; empty if it can. */
    default List<Incompatibility> problemsReading(ParsedSchema writer) {
        try {
            return switch (this) {
                case AvroSchema own when writer instanceof AvroSchema other -> own.compare(other);
                case ProtobufSchema own when writer instanceof ProtobufSchema other -> own.compare(other);
                case JsonSchema own when writer instanceof JsonSchema other -> own.compare(other);
                default ->
                    List.of(new Incompatibility(
                            "schema",
                            "SCHEMA_TYPE_CHANGED",
                            "the reader is " + type() + ", the writer " + writer.type()));
            };
        } catch (StackOverflowError e) {
            return List.of(new Incompatibility("schema", "TOO_COMPLEX", "the types are nested too deeply to compare"));
        }
    }
}
