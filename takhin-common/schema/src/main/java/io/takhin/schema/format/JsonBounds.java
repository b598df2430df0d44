package io.takhin.schema.format;

import static io.takhin.schema.format.Incompatibility.problem;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Compares the keywords of two JSON schemas that bound numbers and sizes. */
final class JsonBounds {

    private static final int EXPONENT_MAX = 400;

    private JsonBounds() {}

    static List<Incompatibility> counts(String of, JsonNode reader, JsonNode writer, String path) {
        var problems = new ArrayList<Incompatibility>();
        if (count(reader, "min" + of, 0) > count(writer, "min" + of, 0)) {
            problems.addAll(problem(path, "LIMIT_NARROWED", "the reader has a higher min" + of));
        }
        if (count(reader, "max" + of, Double.MAX_VALUE) < count(writer, "max" + of, Double.MAX_VALUE)) {
            problems.addAll(problem(path, "LIMIT_NARROWED", "the reader has a lower max" + of));
        }
        return problems;
    }

    /** The value of a keyword such as {@code maxItems}; infinite if it is beyond a double. */
    static double count(JsonNode schema, String keyword, double otherwise) {
        return schema.path(keyword).isNumber()
                ? schema.get(keyword).numberValue().doubleValue()
                : otherwise;
    }

    /** A lower limit of numbers. An upper limit is one of the negated numbers. */
    private record Bound(BigDecimal value, boolean exclusive) {

        static List<Bound> all(JsonNode schema, String keyword, String exclusiveKeyword, int sign) {
            var bounds = new ArrayList<Bound>();
            var exclusive = schema.path(exclusiveKeyword);
            if (schema.path(keyword).isNumber()) {
                // In draft 4 the second keyword is a flag.
                bounds.add(new Bound(signed(schema.get(keyword), sign), exclusive.booleanValue(false)));
            }
            if (exclusive.isNumber()) {
                bounds.add(new Bound(signed(exclusive, sign), true));
            }
            return bounds;
        }

        private static BigDecimal signed(JsonNode number, int sign) {
            return sign < 0 ? number.decimalValue().negate() : number.decimalValue();
        }

        boolean implies(Bound other) {
            int order = value.compareTo(other.value);
            return order > 0 || (order == 0 && (exclusive || !other.exclusive));
        }
    }

    static List<Incompatibility> numbers(JsonNode reader, JsonNode writer, JsonKind kind, String path) {
        var problems = new ArrayList<Incompatibility>();
        if (!isWithin(reader, writer, "minimum", "exclusiveMinimum", 1)) {
            problems.addAll(problem(path, "LIMIT_NARROWED", "the reader has a higher minimum"));
        }
        if (!isWithin(reader, writer, "maximum", "exclusiveMaximum", -1)) {
            problems.addAll(problem(path, "LIMIT_NARROWED", "the reader has a lower maximum"));
        }
        var divisor = reader.path("multipleOf");
        if (divisor.isNumber()
                && !(kind == JsonKind.INTEGER && divides(divisor.decimalValue(), BigDecimal.ONE))
                && !(writer.path("multipleOf").isNumber()
                        && divides(
                                divisor.decimalValue(), writer.get("multipleOf").decimalValue()))) {
            problems.addAll(problem(path, "MULTIPLE_OF_CHANGED", "only the reader requires a multiple of " + divisor));
        }
        return problems;
    }

    private static boolean isWithin(JsonNode reader, JsonNode writer, String keyword, String exclusive, int sign) {
        var written = Bound.all(writer, keyword, exclusive, sign);
        return Bound.all(reader, keyword, exclusive, sign).stream()
                .allMatch(read -> written.stream().anyMatch(bound -> bound.implies(read)));
    }

    private static boolean divides(BigDecimal divisor, BigDecimal number) {
        // The time of a division grows with the exponents.
        return Math.abs((long) divisor.scale() - number.scale()) <= EXPONENT_MAX
                && divisor.signum() != 0
                && number.remainder(divisor).signum() == 0;
    }
}
