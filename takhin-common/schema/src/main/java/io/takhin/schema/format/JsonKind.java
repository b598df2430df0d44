package io.takhin.schema.format;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Disjoint kinds of JSON values. The type {@code number} consists of integers and fractions. */
enum JsonKind {
    NULL,
    BOOLEAN,
    INTEGER,
    FRACTION,
    STRING,
    ARRAY,
    OBJECT;

    /** The kinds that the keywords {@code type}, {@code enum} and {@code const} of a schema allow. */
    static Set<JsonKind> allowedBy(JsonNode schema) {
        if (schema.isBoolean() && !schema.asBoolean()) {
            return EnumSet.noneOf(JsonKind.class);
        }
        var kinds = EnumSet.allOf(JsonKind.class);
        var type = schema.path("type");
        if (!type.isMissingNode()) {
            var names = type.isArray()
                    ? type.valueStream().map(each -> each.asString("")).toList()
                    : List.of(type.asString(""));
            kinds.removeIf(kind -> !names.contains(kind.typeName()) && !(kind == INTEGER && names.contains("number")));
        }
        values(schema)
                .ifPresent(values ->
                        kinds.retainAll(values.stream().map(JsonKind::of).toList()));
        return kinds;
    }

    /** The values that {@code const} or {@code enum} lists; empty if the schema has neither. */
    static Optional<List<JsonNode>> values(JsonNode schema) {
        if (schema.has("const")) {
            return Optional.of(List.of(schema.get("const")));
        }
        return schema.has("enum") ? Optional.of(schema.get("enum").valueStream().toList()) : Optional.empty();
    }

    static JsonKind of(JsonNode value) {
        return switch (value.getNodeType()) {
            case BOOLEAN -> BOOLEAN;
            case NUMBER -> value.decimalValue().stripTrailingZeros().scale() <= 0 ? INTEGER : FRACTION;
            case STRING -> STRING;
            case ARRAY -> ARRAY;
            case OBJECT -> OBJECT;
            default -> NULL;
        };
    }

    /** The name of the narrowest type with this kind. */
    String typeName() {
        return this == FRACTION ? "number" : name().toLowerCase(Locale.ROOT);
    }
}
