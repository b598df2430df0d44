package io.takhin.schema.format;

import com.networknt.schema.SpecificationVersion;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A JSON Schema prepared for comparisons: each {@code $ref} is resolved, and the keywords that its draft ignores are
 * removed. A {@code $ref} can only name a part of the document or of its references; nothing is fetched.
 */
// Subschemas are told apart by identity, because equal ones may be in different documents.
@SuppressWarnings("IdentityHashMapUsage")
final class JsonDocument {

    /** The keywords whose value is a schema or an array of schemas. */
    private static final List<String> WITH_SCHEMAS = List.of(
            "allOf",
            "anyOf",
            "oneOf",
            "not",
            "if",
            "then",
            "else",
            "items",
            "prefixItems",
            "additionalItems",
            "unevaluatedItems",
            "contains",
            "additionalProperties",
            "unevaluatedProperties",
            "propertyNames");

    /** The keywords whose value has a schema for each name. */
    private static final List<String> WITH_NAMED_SCHEMAS =
            List.of("properties", "patternProperties", "dependencies", "dependentSchemas", "definitions", "$defs");

    /** The keywords that only name and find subschemas. */
    private static final Set<String> NAMING = Set.of(
            "$schema",
            "$ref",
            "$id",
            "id",
            "$anchor",
            "$dynamicAnchor",
            "$dynamicRef",
            "$recursiveAnchor",
            "$recursiveRef",
            "definitions",
            "$defs");

    /** The keywords that each draft has added. */
    private static final Map<SpecificationVersion, List<String>> ADDED = Map.of(
            SpecificationVersion.DRAFT_6,
            List.of("const", "contains", "propertyNames"),
            SpecificationVersion.DRAFT_7,
            List.of("if", "then", "else"),
            SpecificationVersion.DRAFT_2019_09,
            List.of(
                    "dependentRequired",
                    "dependentSchemas",
                    "unevaluatedItems",
                    "unevaluatedProperties",
                    "minContains",
                    "maxContains"),
            SpecificationVersion.DRAFT_2020_12,
            List.of("prefixItems"));

    private final JsonNode root;
    private final SpecificationVersion draft;

    /** Schemas by their URI, which has a fragment only for an anchor. Includes those of the references. */
    private final Map<String, JsonNode> resources = new HashMap<>();

    private final Map<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Map<JsonNode, String> bases = new IdentityHashMap<>();
    private final Set<JsonNode> subschemas = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<JsonNode> unresolved = new ArrayDeque<>();

    /** Takes ownership of {@code root}. */
    JsonDocument(JsonNode root, SpecificationVersion draft, Map<String, JsonDocument> references) {
        this.root = root;
        this.draft = draft;
        var base = absolute("", id(root));
        references.values().forEach(other -> {
            resources.putAll(other.resources);
            targets.putAll(other.targets);
            subschemas.addAll(other.subschemas);
        });
        references.forEach((name, other) -> {
            resources.put(name, other.root);
            resources.put(absolute(base, name), other.root);
        });
        resources.put("", root);
        index(root, "");
        while (!unresolved.isEmpty()) {
            var node = unresolved.removeFirst();
            targets.put(node, resolve(node.path("$ref").asString(""), Objects.requireNonNull(bases.get(node))));
        }
        bases.keySet()
                .forEach(node -> ADDED.forEach((since, keywords) -> {
                    if (since.getOrder() > draft.getOrder()) {
                        ((ObjectNode) node).remove(keywords);
                    }
                }));
        bases.keySet().forEach(this::requireEnd);
        subschemas.addAll(bases.keySet());
    }

    JsonNode root() {
        return root;
    }

    SpecificationVersion draft() {
        return draft;
    }

    /**
     * A copy that has no ids, and in which each {@code $ref} names one of its own definitions, under a given keyword.
     */
    JsonNode bundled(String keyword) {
        var numbers = new IdentityHashMap<JsonNode, Integer>();
        var used = new ArrayList<JsonNode>();
        Function<JsonNode, String> pointer = target -> "#/definitions/"
                + numbers.computeIfAbsent(target, _ -> {
                    used.add(target);
                    return used.size() - 1;
                });
        var bundle = JsonNodeFactory.instance.objectNode().put(keyword, pointer.apply(root));
        var definitions = bundle.putObject("definitions");
        for (int i = 0; i < used.size(); i++) {
            // Draft 4 has no boolean schemas.
            definitions.set(
                    String.valueOf(i),
                    used.get(i).equals(BooleanNode.TRUE) ? bundle.objectNode() : copy(used.get(i), keyword, pointer));
        }
        return bundle;
    }

    private JsonNode copy(JsonNode node, String keyword, Function<JsonNode, String> pointer) {
        if (node.isArray()) {
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(node.valueStream()
                            .map(item -> copy(item, keyword, pointer))
                            .toList());
        }
        if (!node.isObject()) {
            return node.isBigDecimal() ? DecimalNode.valueOf(PayloadJson.bounded(node.decimalValue())) : node;
        }
        var copy = JsonNodeFactory.instance.objectNode();
        node.forEachEntry((name, value) -> {
            if (!subschemas.contains(node) || !NAMING.contains(name)) {
                copy.set(name, copy(value, keyword, pointer));
            }
        });
        var target = targets.get(node);
        if (target == null && subschemas.contains(node) && (node.has("$recursiveRef") || node.has("$dynamicRef"))) {
            // These lead to the outermost schema with their anchor, which is nearly always the root.
            target = root;
        }
        return target == null ? copy : copy.put(keyword, pointer.apply(target));
    }

    /** The schema that a subschema's {@code $ref} names; null if it has none. */
    @Nullable
    JsonNode target(JsonNode node) {
        return targets.get(node);
    }

    private String id(JsonNode node) {
        var id = node.path(draft == SpecificationVersion.DRAFT_4 ? "id" : "$id");
        return id.isString() ? id.asString("") : "";
    }

    private void index(JsonNode node, String outer) {
        if (node.isArray()) {
            node.forEach(item -> index(item, outer));
        }
        if (!node.isObject() || bases.containsKey(node)) {
            return;
        }
        var id = id(node);
        var base = id.isEmpty() || id.startsWith("#") ? outer : withoutFragment(absolute(outer, id));
        bases.put(node, base);
        if (!id.isEmpty()) {
            resources.put(id.startsWith("#") ? base + id : base, node);
        }
        for (var keyword : List.of("$anchor", "$dynamicAnchor")) {
            if (node.path(keyword).isString()) {
                resources.put(base + "#" + node.path(keyword).asString(""), node);
            }
        }
        if (node.path("$ref").isString()) {
            unresolved.add(node);
        }
        WITH_SCHEMAS.forEach(keyword -> index(node.path(keyword), base));
        WITH_NAMED_SCHEMAS.forEach(keyword -> node.path(keyword).forEach(schema -> index(schema, base)));
        if (node.has("$ref") && draft.getOrder() < SpecificationVersion.DRAFT_2019_09.getOrder()) {
            // These drafts ignore the keywords beside a $ref, but pointers may lead through them.
            ((ObjectNode) node).remove(JsonCompatibility.ASSERTIONS);
        }
    }

    private JsonNode resolve(String reference, String base) {
        var name = withoutFragment(reference);
        var fragment = reference.substring(Math.min(reference.length(), name.length() + 1));
        var uri = name.isEmpty() ? base : absolute(base, name);
        if (!resources.containsKey(uri) && resources.containsKey(name)) {
            uri = name;
        }
        var resource = resources.get(uri);
        if (resource == null && uri.matches("https?://json-schema\\.org/.*")) {
            return BooleanNode.TRUE;
        }
        var found = resource == null || fragment.isEmpty()
                ? resource
                : fragment.startsWith("/")
                        ? resource.at(URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8))
                        : resources.getOrDefault(uri + "#" + fragment, resources.get(id(resource) + "#" + fragment));
        if (found == null || !(found.isObject() || found.isBoolean())) {
            throw new InvalidSchemaException("$ref \"" + reference + "\" names "
                    + (resource == null
                            ? "another document, which is not fetched: register it, and refer to it by this name"
                            : "no schema"));
        }
        if (bases.containsKey(resource)) {
            // A pointer may lead into a keyword that is not known to have schemas.
            index(found, uri);
        }
        return found;
    }

    private void requireEnd(JsonNode start) {
        var node = start;
        for (int hops = 0; node != null; hops++) {
            if (hops > ParsedSchema.DEPTH_MAX) {
                throw new InvalidSchemaException(
                        "$ref \"" + start.path("$ref").asString("") + "\" only leads to further references");
            }
            node = targets.get(node);
        }
    }

    private static String withoutFragment(String uri) {
        int hash = uri.indexOf('#');
        return hash < 0 ? uri : uri.substring(0, hash);
    }

    private static String absolute(String base, String reference) {
        try {
            return new URI(base).resolve(new URI(reference)).toString();
        } catch (URISyntaxException e) {
            // The name of a reference need not be a URI.
            return reference;
        }
    }
}
