package io.takhin.daemon.registry.rest;

import io.takhin.common.config.Limit;
import io.takhin.common.schema.SchemaType;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.api.Subjects;
import io.takhin.daemon.registry.core.Registrations;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaJson;
import io.takhin.daemon.registry.core.Version;
import io.takhin.schema.format.ProtobufSchema;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The requests that change nothing. */
record Reads(RegistryStore store) {

    @Limit(of = "Characters of the schemas in one list", value = "refused with HTTP status 422; use offset and limit")
    private static final int LIST_CHARS_MAX = 8 << 20;

    static JsonNode array(Stream<? extends JsonNode> items) {
        var array = JsonNodeFactory.instance.arrayNode();
        items.forEach(array::add);
        return array;
    }

    /** The schema in a request's body. The sender must be allowed to read the subjects that it refers to. */
    static Registrations.Request schemaOf(Call call) {
        var body = call.body();
        var source = SchemaJson.source(body);
        source.references()
                .forEach(reference ->
                        call.permissions().readable(reference.target().subject()));
        return new Registrations.Request(
                call.subject(),
                source,
                call.flag("normalize"),
                Math.max(0, body.path("id").asInt(0)),
                Math.max(0, body.path("version").asInt(0)));
    }

    /** The schema of an id never changes, so only an id that this node does not know needs the current state. */
    private RegistryImage imageWith(Call call, int id) {
        call.permissions().requireLogin();
        return store.recent()
                .filter(image -> image.uses(id).findAny().isPresent())
                .orElseGet(store::current);
    }

    private static int id(Call call) {
        return Call.number(call.arguments().getFirst(), -1);
    }

    /** A version with an id, from a subject that the sender may read. */
    private static Version holder(Call call, RegistryImage image, int id) {
        return call.permissions()
                .holder(image, id)
                .orElseThrow(() -> Code.SCHEMA_NOT_FOUND.because(
                        "Schema " + call.arguments().getFirst() + " not found"));
    }

    JsonNode byId(Call call) {
        int id = id(call);
        boolean withMaxId = call.flag("fetchMaxId");
        var image = withMaxId ? current(call) : imageWith(call, id);
        var json = schema(call, image, holder(call, image, id));
        return withMaxId ? json.put("maxId", image.maxId()) : json;
    }

    JsonNode byGuid(Call call) {
        call.permissions().requireLogin();
        var guid = call.arguments().getFirst().toLowerCase(Locale.ROOT);
        var image =
                store.recent().filter(recent -> recent.idOf(guid).isPresent()).orElseGet(store::current);
        return schema(call, image, holder(call, image, image.idOf(guid).orElse(-1)));
    }

    private ObjectNode schema(Call call, RegistryImage image, Version version) {
        return SchemaJson.put(
                SchemaJson.object().put("guid", version.guid()), version.source(), formatted(call, image, version));
    }

    String textById(Call call) {
        var image = imageWith(call, id(call));
        return formatted(call, image, holder(call, image, id(call)));
    }

    private String formatted(Call call, RegistryImage image, Version version) {
        var source = version.source();
        return source.type() == SchemaType.PROTOBUF && call.parameter("format").equalsIgnoreCase("serialized")
                ? store.parsing(parser -> ((ProtobufSchema) parser.parse(image, source)).serialized())
                : source.text();
    }

    private RegistryImage current(Call call) {
        call.permissions().requireLogin();
        return store.current();
    }

    private Stream<Version> uses(Call call) {
        var image = current(call);
        int id = holder(call, image, id(call)).id();
        return image.uses(id)
                .filter(use ->
                        call.permissions().shows(use.key().subject()) && (call.flag("deleted") || !use.deleted()));
    }

    JsonNode subjectsById(Call call) {
        return array(
                call.page(uses(call).map(use -> use.key().subject()).distinct()).map(StringNode::valueOf));
    }

    JsonNode versionsById(Call call) {
        return array(call.page(uses(call))
                .map(use -> SchemaJson.object()
                        .put("subject", use.key().subject())
                        .put("version", use.key().number())));
    }

    private static Stream<String> names(Call call, RegistryImage image) {
        var prefix = Subjects.withoutContext(call.parameter("subjectPrefix"));
        return image.subjects().stream()
                .filter(name -> name.startsWith(prefix) && call.permissions().shows(name));
    }

    JsonNode subjects(Call call) {
        var image = current(call);
        boolean deletedOnly = call.flag("deletedOnly");
        boolean deleted = call.flag("deleted");
        var names = names(call, image)
                .filter(name -> image.versions(name, false).isEmpty() ? deleted || deletedOnly : !deletedOnly);
        return array(call.page(names).map(StringNode::valueOf));
    }

    JsonNode schemas(Call call) {
        var image = current(call);
        var listed = call.page(names(call, image).flatMap(name -> {
                    var versions = image.versions(name, call.flag("deleted"));
                    return versions.stream().skip(call.flag("latestOnly") ? Math.max(0, versions.size() - 1) : 0);
                }))
                .toList();
        if (listed.stream()
                        .mapToLong(version -> version.source().text().length())
                        .sum()
                > LIST_CHARS_MAX) {
            throw Code.UNSUPPORTED.because("The list is too long; read it in parts with offset and limit.");
        }
        return array(
                listed.stream().map(version -> full(version, version.source().text())));
    }

    private static JsonNode full(Version version, String text) {
        var json = SchemaJson.of(version, text);
        return version.deleted() ? json.put("deleted", true) : json;
    }

    JsonNode versions(Call call) {
        var subject = call.permissions().readable(call.subject());
        boolean deletedOnly = call.flag("deletedOnly");
        var versions = store.current().existing(subject, deletedOnly || call.flag("deleted")).stream()
                .filter(version -> version.deleted() || !deletedOnly);
        return array(
                call.page(versions).map(version -> IntNode.valueOf(version.key().number())));
    }

    private RegistryImage imageFor(Call call) {
        call.permissions().readable(call.subject());
        return store.current();
    }

    JsonNode version(Call call) {
        var image = imageFor(call);
        var version = image.existing(call.version(), call.flag("deleted"));
        return full(version, formatted(call, image, version));
    }

    String text(Call call) {
        var image = imageFor(call);
        return formatted(call, image, image.existing(call.version(), call.flag("deleted")));
    }

    JsonNode referencedBy(Call call) {
        var image = imageFor(call);
        var ids = image.referrers(image.existing(call.version(), true).key())
                .filter(referrer -> !referrer.deleted())
                .map(Version::id)
                .distinct()
                .sorted();
        return array(call.page(ids).map(IntNode::valueOf));
    }

    JsonNode lookUp(Call call) {
        var image = imageFor(call);
        var request = schemaOf(call);
        var version = store.parsing(parser -> new Registrations(image, parser).lookUp(request, call.flag("deleted")));
        return full(version, formatted(call, image, version));
    }

    JsonNode compatibility(Call call) {
        var image = imageFor(call);
        var request = schemaOf(call);
        List<String> problems = store.parsing(parser -> call.arguments().size() == 1
                ? new Registrations(image, parser).problems(request)
                : new Registrations(image, parser)
                        .problems(request, call.version().number()));
        var json = SchemaJson.object().put("is_compatible", problems.isEmpty());
        if (call.flag("verbose")) {
            json.set("messages", array(problems.stream().map(StringNode::valueOf)));
        }
        return json;
    }

    JsonNode config(Call call) {
        var image = imageFor(call);
        if (needsOwn(call) && image.ownConfig(call.subject()).isEmpty()) {
            throw Code.CONFIG_NOT_FOUND.because(
                    "Subject '" + call.subject() + "' does not have subject-level compatibility configured");
        }
        return SchemaJson.of(image.config(call.subject()), "compatibilityLevel");
    }

    JsonNode mode(Call call) {
        var image = imageFor(call);
        if (needsOwn(call) && image.ownMode(call.subject()).isEmpty()) {
            throw Code.MODE_NOT_FOUND.because(
                    "Subject '" + call.subject() + "' does not have subject-level mode configured");
        }
        return SchemaJson.object().put("mode", image.mode(call.subject()).name());
    }

    private static boolean needsOwn(Call call) {
        return !call.subject().equals(RegistryImage.GLOBAL) && !call.flag("defaultToGlobal");
    }
}
