package io.takhin.schema.format;

import static io.takhin.schema.format.Incompatibility.problem;

import com.google.re2j.Pattern;
import io.takhin.common.config.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * Decides whether a reader's JSON Schema accepts every value that a writer's accepts. Where that can't be shown, the
 * schemas count as incompatible. There are two exceptions, which Confluent's registry makes too: a reader may require a
 * property that has a default, and the branches of a {@code oneOf} are assumed to accept different objects.
 *
 * <p>A schema is the conjunction of its own keywords, its {@code $ref} and its combinations. Each part of the reader
 * must accept the values of one part of the writer, for each {@link JsonKind}.
 */
final class JsonCompatibility {

    /** Keywords that are only compared for equality. Those of a group depend on each other. */
    private static final List<List<String>> OPAQUE = List.of(
            List.of("not"),
            List.of("if", "then", "else"),
            List.of("contains", "minContains", "maxContains"),
            List.of("dependencies"),
            List.of("dependentRequired"),
            List.of("dependentSchemas"));

    /** Keywords whose meaning depends on the whole schema, which then must not change. */
    private static final List<String> GLOBAL =
            List.of("unevaluatedProperties", "unevaluatedItems", "$dynamicRef", "$recursiveRef");

    /** The keywords that restrict values, except {@code $ref}. */
    static final Set<String> ASSERTIONS = Stream.of(
                    OPAQUE.stream().flatMap(List::stream),
                    GLOBAL.stream(),
                    Stream.of("type", "enum", "const", "allOf", "anyOf", "oneOf", "minLength", "maxLength", "pattern"),
                    Stream.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"),
                    Stream.of("items", "prefixItems", "additionalItems", "minItems", "maxItems", "uniqueItems"),
                    Stream.of("properties", "patternProperties", "additionalProperties", "propertyNames", "required"),
                    Stream.of("minProperties", "maxProperties"))
            .flatMap(Function.identity())
            .collect(Collectors.toUnmodifiableSet());

    @Limit(of = "Steps of a comparison of two JSON schemas", value = "they count as incompatible")
    private static final int STEPS_MAX = 1_000_000;

    private static final int PATTERN_CHARS_MAX = 200;
    private static final JsonNode ANYTHING = BooleanNode.TRUE;

    /** Two subschemas, by identity. */
    private record Pair(JsonNode reader, JsonNode writer, Object aspect) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof Pair that
                    && reader == that.reader
                    && writer == that.writer
                    && aspect.equals(that.aspect);
        }

        @Override
        public int hashCode() {
            return (31 * System.identityHashCode(reader) + System.identityHashCode(writer)) * 31 + aspect.hashCode();
        }
    }

    private final JsonDocument readerDocument;
    private final JsonDocument writerDocument;

    /** The comparisons in progress. A recursive schema meets them again, and they then count as passed. */
    private final Set<Pair> assumed = new HashSet<>();

    private final Map<String, Optional<Pattern>> patterns = new HashMap<>();
    private int steps;

    private JsonCompatibility(JsonDocument reader, JsonDocument writer) {
        this.readerDocument = reader;
        this.writerDocument = writer;
    }

    static List<Incompatibility> problems(JsonDocument reader, JsonDocument writer) {
        try {
            return new JsonCompatibility(reader, writer).compare(reader.root(), writer.root(), "#");
        } catch (TooComplexException e) {
            return problem("#", "TOO_COMPLEX", "the comparison needs more than " + STEPS_MAX + " steps");
        }
    }

    private void step() {
        if (++steps > STEPS_MAX) {
            throw new TooComplexException();
        }
    }

    private List<Incompatibility> compare(JsonNode reader, JsonNode writer, String path) {
        if (isSame(reader, writer, new HashSet<>())) {
            return List.of();
        }
        var problems = new LinkedHashSet<Incompatibility>();
        for (var kind : kinds(writer, writerDocument, 0)) {
            problems.addAll(compare(reader, writer, kind, path));
        }
        return List.copyOf(problems);
    }

    /** The kinds of values that a schema may accept. */
    private Set<JsonKind> kinds(JsonNode schema, JsonDocument document, int depth) {
        step();
        var kinds = JsonKind.allowedBy(schema);
        if (depth < ParsedSchema.DEPTH_MAX) {
            conjuncts(schema, document).forEach(part -> kinds.retainAll(kinds(part, document, depth + 1)));
            for (var union : unions(schema)) {
                var any = EnumSet.noneOf(JsonKind.class);
                union.forEach(branch -> any.addAll(kinds(branch, document, depth + 1)));
                kinds.retainAll(any);
            }
        }
        return kinds;
    }

    private static List<JsonNode> conjuncts(JsonNode schema, JsonDocument document) {
        return Stream.concat(
                        Stream.ofNullable(document.target(schema)),
                        schema.path("allOf").valueStream())
                .toList();
    }

    private static List<JsonNode> unions(JsonNode schema) {
        return Stream.of("anyOf", "oneOf").filter(schema::has).map(schema::get).toList();
    }

    private List<Incompatibility> compare(JsonNode reader, JsonNode writer, JsonKind kind, String path) {
        step();
        var pair = new Pair(reader, writer, kind);
        if (!assumed.add(pair)) {
            return List.of();
        }
        var problems = new ArrayList<>(anyPart(writer, kind, part -> keywords(reader, part, kind, path)));
        conjuncts(reader, readerDocument).forEach(part -> problems.addAll(compare(part, writer, kind, path)));
        for (var union : unions(reader)) {
            problems.addAll(anyPart(writer, kind, part -> anyBranch(union, part, kind, path)));
        }
        if (mayOverlap(reader.path("oneOf"), kind)) {
            problems.addAll(anyPart(writer, kind, part -> unchanged(List.of("oneOf"), reader, part, path)));
        }
        assumed.remove(pair);
        return problems;
    }

    /** Passes if a test passes for the writer, for one of its conjuncts, or for all branches of one of its unions. */
    private List<Incompatibility> anyPart(
            JsonNode writer, JsonKind kind, Function<JsonNode, List<Incompatibility>> test) {
        if (!kinds(writer, writerDocument, 0).contains(kind)) {
            return List.of();
        }
        var attempts = new ArrayList<Supplier<List<Incompatibility>>>();
        attempts.add(() -> test.apply(writer));
        conjuncts(writer, writerDocument).forEach(part -> attempts.add(() -> anyPart(part, kind, test)));
        unions(writer)
                .forEach(union -> attempts.add(() -> union.valueStream()
                        .flatMap(branch -> anyPart(branch, kind, test).stream())
                        .toList()));
        return firstPassed(attempts);
    }

    /** Returns no problem if an attempt has none, and otherwise those of the last attempt. */
    private static List<Incompatibility> firstPassed(List<Supplier<List<Incompatibility>>> attempts) {
        List<Incompatibility> problems = List.of();
        for (var attempt : attempts) {
            problems = attempt.get();
            if (problems.isEmpty()) {
                break;
            }
        }
        return problems;
    }

    private List<Incompatibility> anyBranch(JsonNode union, JsonNode writer, JsonKind kind, String path) {
        var candidates = branches(union, kind);
        if (candidates.size() == 1) {
            return compare(candidates.getFirst(), writer, kind, path);
        }
        return candidates.stream()
                        .anyMatch(branch -> compare(branch, writer, kind, path).isEmpty())
                ? List.of()
                : problem(path, "SUM_TYPE_NARROWED", "no branch of the reader accepts the writer's " + kind.typeName());
    }

    private List<JsonNode> branches(JsonNode union, JsonKind kind) {
        return union.valueStream()
                .filter(branch -> kinds(branch, readerDocument, 0).contains(kind))
                .toList();
    }

    /** Whether a value other than an object could match two branches, which {@code oneOf} refuses. */
    private boolean mayOverlap(JsonNode union, JsonKind kind) {
        var candidates = branches(union, kind);
        if (kind == JsonKind.OBJECT || candidates.size() < 2) {
            return false;
        }
        var seen = new HashSet<Object>();
        return !candidates.stream()
                .allMatch(branch -> JsonKind.values(branch)
                        .filter(values -> values.stream()
                                .map(JsonCompatibility::key)
                                .distinct()
                                .allMatch(seen::add))
                        .isPresent());
    }

    /** Equal for values that JSON Schema counts as equal, such as {@code [1.0]} and {@code [1.00]}. */
    private static Object key(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> value.decimalValue().stripTrailingZeros();
            case ARRAY -> value.valueStream().map(JsonCompatibility::key).toList();
            case OBJECT ->
                value.propertyStream().collect(Collectors.toMap(Map.Entry::getKey, each -> key(each.getValue())));
            default -> value;
        };
    }

    /** Compares the reader's own keywords with those of the writer, for values of one kind. */
    private List<Incompatibility> keywords(JsonNode reader, JsonNode writer, JsonKind kind, String path) {
        if (!JsonKind.allowedBy(reader).contains(kind)) {
            return problem(path, "TYPE_NARROWED", "the reader does not accept the writer's " + kind.typeName());
        }
        if (GLOBAL.stream().anyMatch(reader::has) && !isSame(reader, writer, new HashSet<>())) {
            return problem(path, "SCHEMA_CHANGED", "a schema with one of " + GLOBAL + " can't be compared");
        }
        var problems = new ArrayList<>(values(reader, writer, kind, path));
        OPAQUE.forEach(group -> problems.addAll(unchanged(group, reader, writer, path)));
        switch (kind) {
            case NULL, BOOLEAN -> {}
            case INTEGER, FRACTION -> problems.addAll(JsonBounds.numbers(reader, writer, kind, path));
            case STRING -> {
                problems.addAll(JsonBounds.counts("Length", reader, writer, path));
                problems.addAll(unchanged(List.of("pattern"), reader, writer, path));
            }
            case ARRAY -> problems.addAll(arrays(reader, writer, path));
            case OBJECT -> problems.addAll(objects(reader, writer, path));
        }
        return problems;
    }

    private List<Incompatibility> values(JsonNode reader, JsonNode writer, JsonKind kind, String path) {
        var problems = new ArrayList<Incompatibility>();
        for (var keyword : List.of("const", "enum")) {
            if (reader.has(keyword)) {
                var listed =
                        keyword.equals("enum") ? reader.get(keyword).valueStream() : Stream.of(reader.get(keyword));
                var accepted =
                        listed.peek(_ -> step()).map(JsonCompatibility::key).collect(Collectors.toSet());
                var missing = JsonKind.values(writer)
                        .map(written -> written.stream()
                                .filter(value -> JsonKind.of(value) == kind && !accepted.contains(key(value)))
                                .toList());
                if (missing.isEmpty() ? kind != JsonKind.NULL : !missing.get().isEmpty()) {
                    problems.add(new Incompatibility(
                            path,
                            "ENUM_ARRAY_NARROWED",
                            missing.map(values -> "the reader lacks the values " + values)
                                    .orElse("only the reader lists the allowed values")));
                }
            }
        }
        return problems;
    }

    private List<Incompatibility> unchanged(List<String> group, JsonNode reader, JsonNode writer, String path) {
        return !reader.has(group.getFirst())
                        || group.stream()
                                .allMatch(name -> isSame(reader.path(name), writer.path(name), new HashSet<>()))
                ? List.of()
                : problem(path, "KEYWORD_CHANGED", "the reader has a new or different " + group.getFirst());
    }

    /** Whether two parts of the schemas are equal, including what they refer to. */
    private boolean isSame(JsonNode reader, JsonNode writer, Set<Pair> visited) {
        step();
        if (reader.getNodeType() != writer.getNodeType()) {
            return false;
        }
        if (!reader.isContainer()) {
            return key(reader).equals(key(writer));
        }
        if (reader.size() != writer.size()) {
            return false;
        }
        if (reader.isArray()) {
            for (int i = 0; i < reader.size(); i++) {
                if (!isSame(reader.get(i), writer.get(i), visited)) {
                    return false;
                }
            }
            return true;
        }
        var read = readerDocument.target(reader);
        var written = writerDocument.target(writer);
        return reader.properties().stream()
                        .allMatch(member -> isSame(member.getValue(), writer.path(member.getKey()), visited))
                && (read == null
                        || written == null
                        || !visited.add(new Pair(read, written, ""))
                        || isSame(read, written, visited));
    }

    private List<Incompatibility> arrays(JsonNode reader, JsonNode writer, String path) {
        var problems = new ArrayList<>(JsonBounds.counts("Items", reader, writer, path));
        if (reader.path("uniqueItems").booleanValue(false)
                && !writer.path("uniqueItems").booleanValue(false)) {
            problems.addAll(problem(path, "UNIQUE_ITEMS_ADDED", "only the reader requires unique items"));
        }
        int tuple = Math.max(tuple(reader).size(), tuple(writer).size());
        for (int i = 0; i <= tuple && i < JsonBounds.count(writer, "maxItems", Double.MAX_VALUE); i++) {
            problems.addAll(compare(item(reader, i), item(writer, i), path + "/" + (i < tuple ? i : "items")));
        }
        return problems;
    }

    private static JsonNode tuple(JsonNode schema) {
        return schema.path("items").isArray() ? schema.get("items") : schema.path("prefixItems");
    }

    private static JsonNode item(JsonNode schema, int index) {
        return index < tuple(schema).size()
                ? tuple(schema).get(index)
                : orAnything(schema, schema.path("items").isArray() ? "additionalItems" : "items");
    }

    private static JsonNode orAnything(JsonNode schema, String keyword) {
        return schema.has(keyword) ? schema.get(keyword) : ANYTHING;
    }

    private List<Incompatibility> objects(JsonNode reader, JsonNode writer, String path) {
        var problems = new ArrayList<>(JsonBounds.counts("Properties", reader, writer, path));
        var required = writer.path("required")
                .valueStream()
                .map(each -> each.asString(""))
                .collect(Collectors.toSet());
        for (var each : reader.path("required")) {
            var name = each.asString("");
            if (!required.contains(name)
                    && !reader.path("properties").path(name).has("default")) {
                problems.addAll(problem(
                        path + "/" + name,
                        "REQUIRED_ATTRIBUTE_ADDED",
                        "only the reader requires this property, and has no default"));
            }
        }
        var names = new LinkedHashSet<String>();
        reader.path("properties").propertyNames().forEach(names::add);
        writer.path("properties").propertyNames().forEach(names::add);
        names.forEach(name -> problems.addAll(property(reader, writer, name, path + "/" + name)));
        problems.addAll(otherProperties(reader, writer, path));
        if (reader.has("propertyNames")) {
            problems.addAll(
                    compare(reader.get("propertyNames"), orAnything(writer, "propertyNames"), JsonKind.STRING, path));
        }
        return problems;
    }

    private List<Incompatibility> property(JsonNode reader, JsonNode writer, String name, String path) {
        var problems = new ArrayList<Incompatibility>();
        var written = schemasOf(writer, name, false);
        for (var read : schemasOf(reader, name, true)) {
            problems.addAll(firstPassed(written.stream()
                    .<Supplier<List<Incompatibility>>>map(one -> () -> compare(read, one, path))
                    .toList()));
        }
        if (problems.isEmpty()) {
            return problems;
        }
        if (!writer.path("properties").has(name) && written.equals(List.of(ANYTHING))) {
            return problem(
                    path,
                    "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
                    "the writer allows any value for this property, because it lacks \"additionalProperties\": false");
        }
        return !reader.path("properties").has(name)
                        && reader.path("additionalProperties").equals(BooleanNode.FALSE)
                ? problem(
                        path,
                        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
                        "the reader lacks this property, and has \"additionalProperties\": false")
                : problems;
    }

    /**
     * The schemas that apply to a property. If a pattern can't be evaluated, the result has all schemas that may apply
     * for a reader, and those that certainly do for a writer.
     */
    private List<JsonNode> schemasOf(JsonNode object, String name, boolean isReader) {
        var schemas = new ArrayList<JsonNode>();
        var possible = new ArrayList<JsonNode>();
        if (object.path("properties").has(name)) {
            schemas.add(object.get("properties").get(name));
        }
        for (var member : object.path("patternProperties").properties()) {
            step();
            var pattern = patterns.computeIfAbsent(
                    member.getKey(),
                    text -> text.length() > PATTERN_CHARS_MAX ? Optional.empty() : JsonPatterns.linear(text));
            if (pattern.isEmpty()) {
                possible.add(member.getValue());
            } else if (pattern.get().matcher(name).find()) {
                schemas.add(member.getValue());
            }
        }
        if (schemas.isEmpty()) {
            schemas.add(isReader || possible.isEmpty() ? orAnything(object, "additionalProperties") : ANYTHING);
        }
        schemas.addAll(isReader ? possible : List.of());
        return Collections.unmodifiableList(schemas);
    }

    /** Compares what the schemas allow for properties that neither of them names. */
    private List<Incompatibility> otherProperties(JsonNode reader, JsonNode writer, String path) {
        var problems = new ArrayList<Incompatibility>();
        var read = reader.path("patternProperties");
        var written = writer.path("patternProperties");
        var additional = orAnything(writer, "additionalProperties");
        for (var pattern : read.properties()) {
            var sources = written.has(pattern.getKey())
                    ? Stream.of(written.get(pattern.getKey()))
                    : Stream.concat(written.valueStream(), Stream.of(additional));
            sources.forEach(one -> problems.addAll(compare(pattern.getValue(), one, path + "/" + pattern.getKey())));
        }
        var rest = orAnything(reader, "additionalProperties");
        boolean narrowed = Stream.concat(
                        written.propertyStream()
                                .filter(one -> !read.has(one.getKey()))
                                .map(Map.Entry::getValue),
                        Stream.of(additional))
                .anyMatch(one -> !compare(rest, one, path).isEmpty());
        if (narrowed) {
            problems.addAll(problem(
                    path,
                    "ADDITIONAL_PROPERTIES_NARROWED",
                    "the writer allows additional properties that the reader refuses"));
        }
        return problems;
    }
}
