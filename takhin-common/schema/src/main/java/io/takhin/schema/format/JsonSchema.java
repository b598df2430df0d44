package io.takhin.schema.format;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.takhin.common.schema.SchemaType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A JSON Schema. It is of draft 7 unless {@code $schema} names another draft. */
public final class JsonSchema implements ParsedSchema {

    private static final Map<SpecificationVersion, Schema> META_SCHEMAS = new ConcurrentHashMap<>();

    private final String text;
    private final JsonDocument document;

    private @Nullable PayloadFormat payloads;

    private JsonSchema(String text, JsonDocument document) {
        this.text = text;
        this.document = document;
    }

    static JsonSchema parse(String source, Map<String, ParsedSchema> references) {
        var root = JsonText.read(source);
        var draft = draft(root.path("$schema").asString(""));
        var errors = META_SCHEMAS
                .computeIfAbsent(draft, JsonSchema::metaSchema)
                .validate(
                        root,
                        (ExecutionContext context) ->
                                context.executionConfig(config -> config.formatAssertionsEnabled(false)));
        if (!errors.isEmpty()) {
            var first = errors.getFirst();
            throw new InvalidSchemaException("#" + first.getInstanceLocation() + ": " + first.getMessage());
        }
        var text = root.toString();
        var referenced = new LinkedHashMap<String, JsonDocument>();
        references.forEach((name, schema) -> referenced.put(name, ((JsonSchema) schema).document));
        return new JsonSchema(text, new JsonDocument(root, draft, referenced));
    }

    private static SpecificationVersion draft(String uri) {
        if (uri.contains("2020-12")) {
            return SpecificationVersion.DRAFT_2020_12;
        }
        if (uri.contains("2019-09")) {
            return SpecificationVersion.DRAFT_2019_09;
        }
        if (uri.contains("draft-04")) {
            return SpecificationVersion.DRAFT_4;
        }
        return uri.contains("draft-06") ? SpecificationVersion.DRAFT_6 : SpecificationVersion.DRAFT_7;
    }

    /** The library has the meta-schemas among its resources, and by default fetches nothing. */
    private static Schema metaSchema(SpecificationVersion draft) {
        return SchemaRegistry.withDefaultDialect(draft).getSchema(SchemaLocation.of(draft.getDialectId()));
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalized() {
        return JsonText.sorted(JsonText.read(text), Set.of()).toString();
    }

    @Override
    public PayloadFormat payloads() {
        if (payloads == null) {
            try {
                payloads = new JsonPayloads(document);
            } catch (RuntimeException e) {
                // The library reports schemas that it can't use with many types of exceptions.
                throw new InvalidSchemaException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
            }
        }
        return payloads;
    }

    List<Incompatibility> compare(JsonSchema writer) {
        return JsonCompatibility.problems(document, writer.document);
    }
}
