package io.takhin.schema.format;

import java.util.EnumSet;
import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import tools.jackson.databind.node.JsonNodeType;

/** Decides how the value of a union is written in JSON. */
final class AvroUnions {

    private AvroUnions() {}

    /** Whether a plain value could belong to two branches, so that an object has to name the branch. */
    static boolean needsName(Schema union) {
        var branches = union.getTypes();
        if (branches.size() - (union.isNullable() ? 1 : 0) < 2) {
            return false;
        }
        var seen = EnumSet.noneOf(JsonNodeType.class);
        return !branches.stream().flatMap(type -> forms(type).stream()).allMatch(seen::add);
    }

    private static List<JsonNodeType> forms(Schema type) {
        return switch (type.getType()) {
            case NULL, UNION -> List.of();
            case BOOLEAN -> List.of(JsonNodeType.BOOLEAN);
            case INT, LONG -> List.of(JsonNodeType.NUMBER);
            // NaN is a string, and a decimal may be one.
            case FLOAT, DOUBLE -> List.of(JsonNodeType.NUMBER, JsonNodeType.STRING);
            case BYTES, FIXED ->
                type.getLogicalType() instanceof LogicalTypes.Decimal
                        ? List.of(JsonNodeType.NUMBER, JsonNodeType.STRING)
                        : List.of(JsonNodeType.STRING);
            case STRING, ENUM -> List.of(JsonNodeType.STRING);
            case ARRAY -> List.of(JsonNodeType.ARRAY);
            case MAP, RECORD -> List.of(JsonNodeType.OBJECT);
        };
    }
}
