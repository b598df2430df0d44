package io.takhin.cli.names;

import io.takhin.cli.names.PublicName.Presence;
import io.takhin.cli.names.PublicName.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Lists the members of a document from its JSON Schema, with the same paths as {@link RecordNames}. */
final class SchemaNames {

    private static final JsonMapper JSON = new JsonMapper();

    private final List<PublicName> all = new ArrayList<>();
    private final Role role;
    private final JsonNode root;

    private SchemaNames(Role role, JsonNode root) {
        this.role = role;
        this.root = root;
    }

    /** The document and its members, at any depth. */
    static List<PublicName> of(String document, Role role, String schema) throws IOException {
        var names = new SchemaNames(role, JSON.readTree(schema));
        names.member(document, Presence.OPTIONAL, names.root);
        return names.all;
    }

    private void member(String path, Presence presence, JsonNode schema) {
        all.add(new PublicName(path, role, presence, type(schema)));
        parts(path, schema);
    }

    private void parts(String path, JsonNode reference) {
        var schema = resolved(reference);
        var required =
                schema.path("required").valueStream().map(JsonNode::asString).toList();
        schema.path("properties")
                .forEachEntry((name, member) -> member(
                        path + "." + name, required.contains(name) ? Presence.REQUIRED : Presence.OPTIONAL, member));
        schema.path("enum").forEach(value -> all.add(PublicName.value(path, role, value.asString())));
        if (schema.has("const")) {
            all.add(PublicName.value(path, role, schema.get("const").asString()));
        }
        schema.path("oneOf").forEach(one -> member(path + ":" + variant(resolved(one)), Presence.OPTIONAL, one));
        for (int i = 0; i < schema.path("prefixItems").size(); i++) {
            member(
                    path + "[" + i + "]",
                    Presence.REQUIRED,
                    schema.get("prefixItems").get(i));
        }
        if (schema.has("items")) {
            parts(path + "[]", schema.get("items"));
        }
        if (schema.path("additionalProperties").isObject()) {
            parts(path + "{}", schema.get("additionalProperties"));
        }
    }

    /** What distinguishes an alternative: its member "type", its first required member, or its type. */
    private String variant(JsonNode schema) {
        return schema.at("/properties/type/const")
                .asString(schema.at("/required/0").asString(type(schema)));
    }

    private String type(JsonNode reference) {
        var schema = resolved(reference);
        if (schema.has("items")) {
            return "list of " + type(schema.get("items"));
        }
        if (schema.path("additionalProperties").isObject()) {
            return "object of " + type(schema.get("additionalProperties"));
        }
        if (schema.has("contentEncoding")) {
            return schema.get("contentEncoding").asString();
        }
        var type = schema.path("type");
        return type.isArray()
                ? type.valueStream().map(JsonNode::asString).sorted().collect(Collectors.joining(" or "))
                : type.asString(schema.has("oneOf") ? "variants" : "enum");
    }

    private JsonNode resolved(JsonNode schema) {
        return schema.has("$ref")
                ? root.requiredAt(schema.get("$ref").asString().substring(1))
                : schema;
    }
}
