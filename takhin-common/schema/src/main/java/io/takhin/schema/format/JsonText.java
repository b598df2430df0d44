package io.takhin.schema.format;

import io.takhin.common.json.Json;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and orders the JSON of schemas. Numbers keep their digits. */
final class JsonText {

    private static final JsonMapper MAPPER = JsonMapper.builder(Json.settings()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .streamReadConstraints(Json.limits()
                            .maxNestingDepth(ParsedSchema.DEPTH_MAX)
                            .build())
                    .build())
            .nodeFactory(new JsonNodes())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private JsonText() {}

    static JsonNode read(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException e) {
            var at = e.getLocation();
            throw new InvalidSchemaException(
                    "invalid JSON" + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
                            + ": " + e.getOriginalMessage(),
                    e);
        }
    }

    static String indented(JsonNode node) {
        return MAPPER.writer().with(Json.indentation()).writeValueAsString(node) + "\n";
    }

    /** Returns a copy in which the given keys come first and keep their order, and all other keys are sorted. */
    static JsonNode sorted(JsonNode node, Set<String> first) {
        if (node.isArray()) {
            var array = MAPPER.createArrayNode();
            node.forEach(item -> array.add(sorted(item, first)));
            return array;
        }
        if (!node.isObject()) {
            return node;
        }
        var object = MAPPER.createObjectNode();
        node.properties().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(key -> first.contains(key) ? "" : " " + key)))
                .forEach(member -> object.set(member.getKey(), sorted(member.getValue(), first)));
        return object;
    }
}
