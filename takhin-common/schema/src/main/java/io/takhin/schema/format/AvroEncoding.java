package io.takhin.schema.format;

import io.takhin.common.json.RecordJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Encodes the JSON that {@link AvroPayloads} prints. It also accepts a union as Avro's JSON encoding has it, and dates
 * and timestamps in ISO 8601. A missing field gets its default, or null if it can be null. Used by one thread.
 */
final class AvroEncoding {

    /** Unions of similar records can take exponential time. */
    private static final int STEPS_MAX = 10_000_000;

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final Pattern UUID_FORM = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private int steps;

    private AvroEncoding() {}

    static byte[] of(Schema schema, byte[] json) throws IOException {
        // A key is usually typed without quotes.
        boolean plain = schema.getType() == Schema.Type.STRING && (json.length == 0 || json[0] != '"');
        var node = plain
                ? StringNode.valueOf(StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(json))
                        .toString())
                : PayloadJson.read(json, 0);
        var bytes = new ByteArrayOutputStream();
        var datum = new AvroEncoding().datum(schema, node, schema.getName());
        new GenericDatumWriter<>(schema).write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    private @Nullable Object datum(Schema type, JsonNode node, String path) {
        if (++steps > STEPS_MAX) {
            throw new IllegalStateException("it is too complex to encode");
        }
        if (type.getType() == Schema.Type.UNION) {
            return branch(type, node, path);
        }
        if (type.getType() == Schema.Type.NULL && node.isNull()) {
            return null;
        }
        Object datum = switch (type.getType()) {
            case NULL, UNION -> null;
            case BOOLEAN -> node.isBoolean() ? node.asBoolean() : null;
            case INT ->
                whole(type, node)
                        .filter(value -> value == value.intValue())
                        .map(Long::intValue)
                        .orElse(null);
            case LONG -> whole(type, node).orElse(null);
            case FLOAT ->
                real(node)
                        .filter(value -> node.isString() || Float.isFinite(value.floatValue()))
                        .map(Double::floatValue)
                        .orElse(null);
            case DOUBLE -> real(node).orElse(null);
            case STRING -> node.isString() && isValid(type, node.asString("")) ? node.asString("") : null;
            case ENUM ->
                node.isString() && type.hasEnumSymbol(node.asString(""))
                        ? new GenericData.EnumSymbol(type, node.asString(""))
                        : null;
            case BYTES -> bytes(type, node).map(ByteBuffer::wrap).orElse(null);
            case FIXED ->
                bytes(type, node)
                        .filter(bytes -> bytes.length == type.getFixedSize())
                        .map(bytes -> new GenericData.Fixed(type, bytes))
                        .orElse(null);
            case ARRAY -> node.isArray() ? items(type, node, path) : null;
            case MAP -> node.isObject() ? entries(type, node, path) : null;
            case RECORD -> node.isObject() ? fields(type, node, path) : null;
        };
        if (datum == null) {
            throw mismatch(path, expected(type), node);
        }
        return datum;
    }

    private static boolean isValid(Schema type, String text) {
        return !RecordJson.hasLoneSurrogate(text)
                && (!logicalName(type).equals("uuid") || UUID_FORM.matcher(text).matches());
    }

    private static String logicalName(Schema type) {
        return type.getLogicalType() == null ? "" : type.getLogicalType().getName();
    }

    private static Optional<Long> whole(Schema type, JsonNode node) {
        if (!node.isString() || type.getLogicalType() == null) {
            long day = switch (logicalName(type)) {
                case "time-millis" -> TimeUnit.DAYS.toMillis(1);
                case "time-micros" -> TimeUnit.DAYS.toMicros(1);
                default -> 0;
            };
            return Optional.of(node.asLong(0))
                    .filter(value -> node.isIntegralNumber()
                            && node.canConvertToLong()
                            && (day == 0 || (value >= 0 && value < day)));
        }
        try {
            return Optional.ofNullable(
                    switch (type.getLogicalType().getName()) {
                        case "date" -> LocalDate.parse(node.asString("")).toEpochDay();
                        case "timestamp-millis" -> since1970(node.asString(""), TimeUnit.MILLISECONDS);
                        case "timestamp-micros" -> since1970(node.asString(""), TimeUnit.MICROSECONDS);
                        default -> null;
                    });
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Null if the time has more digits than the unit. */
    private static @Nullable Long since1970(String time, TimeUnit unit) {
        var elapsed = Duration.between(Instant.EPOCH, OffsetDateTime.parse(time));
        return elapsed.toNanosPart() % unit.toNanos(1) == 0 ? (Long) unit.convert(elapsed) : null;
    }

    private static Optional<Double> real(JsonNode node) {
        return node.isNumber()
                ? Optional.of(node.numberValue().doubleValue()).filter(Double::isFinite)
                : Optional.ofNullable(node.stringValue(null))
                        .filter(NOT_FINITE::contains)
                        .map(Double::valueOf);
    }

    private static Optional<byte[]> bytes(Schema type, JsonNode node) {
        if (!(type.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
            return Optional.ofNullable(node.stringValue(null))
                    .filter(text -> text.chars().allMatch(each -> each <= 0xFF))
                    .map(text -> text.getBytes(StandardCharsets.ISO_8859_1));
        }
        if (!node.isNumber() && !node.asString("").matches("-?[0-9]{1,300}([.][0-9]{1,300})?")) {
            return Optional.empty();
        }
        var number = (node.isNumber() ? node.decimalValue() : new BigDecimal(node.asString(""))).stripTrailingZeros();
        if (number.scale() > decimal.getScale()
                || (number.signum() != 0
                        && (long) number.precision() - number.scale() > decimal.getPrecision() - decimal.getScale())) {
            return Optional.empty();
        }
        var digits = number.setScale(decimal.getScale(), RoundingMode.UNNECESSARY)
                .unscaledValue()
                .toByteArray();
        var padded = new byte[type.getType() == Schema.Type.FIXED ? type.getFixedSize() : digits.length];
        Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(digits, 0, padded, padded.length - digits.length, digits.length);
        return Optional.of(padded);
    }

    private List<@Nullable Object> items(Schema type, JsonNode node, String path) {
        var items = new ArrayList<@Nullable Object>();
        node.forEach(item -> items.add(datum(type.getElementType(), item, path + "[" + items.size() + "]")));
        return items;
    }

    private Map<String, @Nullable Object> entries(Schema type, JsonNode node, String path) {
        var entries = new LinkedHashMap<String, @Nullable Object>();
        node.forEachEntry((name, value) -> entries.put(name, datum(type.getValueType(), value, path + "." + name)));
        return entries;
    }

    private GenericData.Record fields(Schema type, JsonNode node, String path) {
        node.forEachEntry((name, _) -> {
            if (type.getField(name) == null) {
                throw new IllegalArgumentException(path + "." + name + ": the schema has no such field");
            }
        });
        var record = new GenericData.Record(type);
        for (var field : type.getFields()) {
            if (node.has(field.name())) {
                record.put(field.pos(), datum(field.schema(), node.get(field.name()), path + "." + field.name()));
            } else if (field.hasDefaultValue()) {
                record.put(field.pos(), GenericData.get().getDefaultValue(field));
            } else if (!field.schema().isNullable()) {
                throw new IllegalArgumentException(
                        path + "." + field.name() + ": the field is missing, and has no default");
            }
        }
        return record;
    }

    /** Prefers the form that is printed for the union: an object that names the branch, or the plain value. */
    private @Nullable Object branch(Schema union, JsonNode node, String path) {
        var branches = union.getTypes().stream()
                .filter(type -> (type.getType() == Schema.Type.NULL) == node.isNull())
                .sorted(Comparator.comparingInt(AvroEncoding::rank))
                .toList();
        var named = branches.stream()
                .filter(type -> node.size() == 1 && node.has(type.getFullName()))
                .findFirst()
                .or(() -> branches.stream()
                        .filter(type -> node.size() == 1 && node.has(type.getName()))
                        .findFirst());
        if (named.isPresent() && AvroUnions.needsName(union)) {
            return datum(named.get(), node.values().iterator().next(), path);
        }
        var matching = new LinkedHashMap<String, @Nullable Object>();
        IllegalArgumentException failure = null;
        for (var type : branches) {
            try {
                matching.put(type.getFullName(), datum(type, node, path));
            } catch (IllegalArgumentException e) {
                failure = e;
            }
        }
        if (matching.size() > 1 && node.isObject()) {
            throw new IllegalArgumentException(path + ": it could be " + String.join(" or ", matching.keySet())
                    + "; name one, as in {\"" + matching.firstEntry().getKey() + "\": {...}}");
        }
        if (!matching.isEmpty()) {
            return matching.values().iterator().next();
        }
        if (named.isPresent()) {
            return datum(named.get(), node.values().iterator().next(), path);
        }
        throw failure != null && branches.size() == 1
                ? failure
                : mismatch(
                        path,
                        union.getTypes().stream().map(AvroEncoding::expected).collect(Collectors.joining(" or ")),
                        node);
    }

    /** Of several branches that take a plain value, the one that keeps it most exactly wins. */
    private static int rank(Schema type) {
        return switch (type.getType()) {
            case ENUM -> 0;
            case STRING -> 1;
            case DOUBLE -> 3;
            case FLOAT -> 4;
            default -> 2;
        };
    }

    private static String expected(Schema type) {
        if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return "a number of " + decimal.getPrecision() + " digits, " + decimal.getScale()
                    + " of them after the point";
        }
        var name = type.getType() == Schema.Type.ENUM
                ? "one of " + String.join(", ", type.getEnumSymbols())
                : type.getName();
        return type.getLogicalType() == null
                ? name
                : name + " (" + type.getLogicalType().getName() + ")";
    }

    private static IllegalArgumentException mismatch(String path, String expected, JsonNode node) {
        var found = node.isObject() ? "an object" : node.isArray() ? "an array" : node.toString();
        return new IllegalArgumentException(path + ": expected " + expected + ", not " + found);
    }
}
