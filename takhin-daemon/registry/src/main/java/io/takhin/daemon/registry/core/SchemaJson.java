package io.takhin.daemon.registry.core;

import io.takhin.common.json.Json;
import io.takhin.common.schema.SchemaType;
import io.takhin.daemon.registry.core.RegistryException.Code;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * The JSON that the REST API and the records of {@code _schemas} have in common. Unknown and null members are ignored.
 */
public final class SchemaJson {

    /** Enough for the most references that a schema can have. It bounds the memory of a parsed request. */
    private static final int TOKENS_MAX = 50_000;

    private static final JsonMapper MAPPER = JsonMapper.builder(Json.settings()
                    .streamReadConstraints(
                            Json.limits().maxTokenCount(TOKENS_MAX).build())
                    .build())
            // Confluent's registry ignores text after the body.
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private SchemaJson() {}

    /** Parses an object; throws BAD_REQUEST for any other text. */
    public static JsonNode parse(String text) {
        try {
            var node = MAPPER.readTree(text);
            if (!node.isObject()) {
                throw Code.BAD_REQUEST.because("The body must be a JSON object.");
            }
            return node;
        } catch (JacksonException e) {
            throw Code.BAD_REQUEST.because("The body is not valid JSON: " + e.getOriginalMessage());
        }
    }

    /** A new object. */
    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** The constant with a name, in any case. */
    public static <E extends Enum<E>> Optional<E> constant(E[] all, JsonNode name) {
        return Arrays.stream(all)
                .filter(each -> each.name().equalsIgnoreCase(name.asString("")))
                .findFirst();
    }

    /** Reads the members of a schema; throws INVALID_SCHEMA if they are malformed. */
    public static Source source(JsonNode json) {
        var type = json.hasNonNull("schemaType")
                        && !json.get("schemaType").asString("").isEmpty()
                ? constant(SchemaType.values(), json.get("schemaType"))
                        .orElseThrow(() -> Code.INVALID_SCHEMA.because(
                                "Invalid schema type " + json.get("schemaType") + ": expected AVRO, PROTOBUF or JSON"))
                : SchemaType.AVRO;
        if (!json.path("schema").isString()) {
            throw Code.INVALID_SCHEMA.because("Invalid schema: the member \"schema\" must have the schema as a string");
        }
        var references = new ArrayList<Source.Reference>();
        for (var each : json.path("references")) {
            int version = each.path("version").asInt(VersionId.LATEST);
            if (!each.path("name").isString() || !each.path("subject").isString()) {
                throw Code.INVALID_SCHEMA.because("Invalid schema: a reference needs a name, a subject and a version");
            }
            references.add(new Source.Reference(
                    each.get("name").asString(""),
                    new VersionId(each.get("subject").asString(""), version)));
        }
        return new Source(
                type,
                json.get("schema").asString(""),
                references,
                opaque(json.path("metadata")),
                opaque(json.path("ruleSet")));
    }

    /** The text of an object; null unless it has any content. */
    public static @Nullable String opaque(JsonNode json) {
        return json.isObject() && json.valueStream().anyMatch(member -> !member.isEmpty())
                ? MAPPER.writeValueAsString(json)
                : null;
    }

    /** Adds the members of a schema to an object, with the given form of its text. Avro is the default type. */
    public static ObjectNode put(ObjectNode json, Source source, String text) {
        if (source.type() != SchemaType.AVRO) {
            json.put("schemaType", source.type().name());
        }
        for (var reference : source.references()) {
            json.withArrayProperty("references")
                    .addObject()
                    .put("name", reference.name())
                    .put("subject", reference.target().subject())
                    .put("version", reference.target().number());
        }
        if (source.metadata() != null) {
            json.putRawValue("metadata", new RawValue(source.metadata()));
        }
        if (source.ruleSet() != null) {
            json.putRawValue("ruleSet", new RawValue(source.ruleSet()));
        }
        return json.put("schema", text);
    }

    /** A version with the given form of its text. */
    public static ObjectNode of(Version version, String text) {
        var json = object().put("subject", version.key().subject())
                .put("version", version.key().number())
                .put("id", version.id())
                .put("guid", version.guid());
        return put(json, version.source(), text);
    }

    /** A config, with the given name for its level. */
    public static ObjectNode of(Config config, String levelName) {
        var json = object();
        if (config.level() != null) {
            json.put(levelName, config.level().name());
        }
        return config.normalize() == null ? json : json.put("normalize", config.normalize());
    }
}
