package io.takhin.daemon.registry.core;

import io.takhin.common.schema.Compatibility;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A record of {@code _schemas} in Confluent's format. What that format has no place for is in records of the type NOOP,
 * which other registries skip.
 *
 * @param value null for a tombstone
 */
public record SchemaRecord(String key, @Nullable String value) {

    /** Confluent's contexts have ids of their own, so their schemas must not be mixed with the others. */
    public static final String CONTEXT_PREFIX = ":.";

    /** The record of a change. */
    public static SchemaRecord of(Change change) {
        return switch (change) {
            case Change.PutVersion(var version) ->
                of(
                        key(version.key()),
                        SchemaJson.of(version, version.source().text()).put("deleted", version.deleted()));
            case Change.RemoveVersion(var key) -> of(key(key), null);
            case Change.DeleteSubject(var last) ->
                of(
                        key("DELETE_SUBJECT", last.subject()),
                        SchemaJson.object().put("subject", last.subject()).put("version", last.number()));
            case Change.ClearSubject(var subject) ->
                of(key("CLEAR_SUBJECT", subject), SchemaJson.object().put("subject", subject));
            case Change.SetConfig(var subject, var config) ->
                of(key("CONFIG", subject), config == null ? null : SchemaJson.of(config, "compatibilityLevel"));
            case Change.SetMode(var subject, var mode) ->
                of(
                        key("MODE", subject),
                        mode == null ? null : SchemaJson.object().put("mode", mode.name()));
            case Change.Retire(var id, var fingerprint) ->
                of(
                        key("NOOP", "takhin-retired-" + id),
                        SchemaJson.object().put("retiredId", id).put("fingerprint", fingerprint));
            case Change.SetHistory(var name) ->
                of(key("NOOP", "takhin-history"), SchemaJson.object().put("history", name));
        };
    }

    private static SchemaRecord of(JsonNode key, @Nullable JsonNode value) {
        return new SchemaRecord(key.toString(), value == null ? null : value.toString());
    }

    private static ObjectNode key(VersionId key) {
        return SchemaJson.object()
                .put("keytype", "SCHEMA")
                .put("subject", key.subject())
                .put("version", key.number())
                .put("magic", 1);
    }

    private static ObjectNode key(String type, String subject) {
        var key = SchemaJson.object().put("keytype", type);
        return (subject.equals(RegistryImage.GLOBAL) ? key.putNull("subject") : key.put("subject", subject))
                .put("magic", 0);
    }

    /**
     * The change that a record stands for; empty if it has no meaning here.
     *
     * @param offset the record's offset
     * @throws RegistryException if the record is malformed
     */
    public Optional<Change> change(long offset) {
        var name = SchemaJson.parse(key);
        var subject = name.path("subject").isString() ? name.get("subject").asString("") : RegistryImage.GLOBAL;
        // Redpanda writes the offset that it expects into the key, and ignores a record that has lost a race.
        if (subject.startsWith(CONTEXT_PREFIX)
                || (value != null && name.path("seq").asLong(offset) != offset)) {
            return Optional.empty();
        }
        var type = name.path("keytype").asString("");
        var version = new VersionId(subject, name.path("version").asInt(0));
        if (value == null || value.isEmpty()) {
            return Optional.ofNullable(
                    switch (type) {
                        case "SCHEMA" -> new Change.RemoveVersion(version);
                        case "CONFIG" -> new Change.SetConfig(subject, null);
                        case "MODE" -> new Change.SetMode(subject, null);
                        default -> null;
                    });
        }
        var json = SchemaJson.parse(value);
        return Optional.ofNullable(
                switch (type) {
                    case "SCHEMA" -> new Change.PutVersion(version(version, json));
                    case "DELETE_SUBJECT" ->
                        new Change.DeleteSubject(
                                new VersionId(subject, json.path("version").asInt(0)));
                    case "CLEAR_SUBJECT" -> new Change.ClearSubject(subject);
                    case "CONFIG" -> new Change.SetConfig(subject, config(json));
                    case "MODE" ->
                        new Change.SetMode(
                                subject,
                                SchemaJson.constant(Mode.values(), json.path("mode"))
                                        .orElse(null));
                    case "NOOP" -> own(json);
                    default -> null;
                });
    }

    private static Version version(VersionId key, JsonNode json) {
        int id = json.path("id").asInt(-1);
        if (id < 0 || key.number() < 1) {
            throw RegistryException.Code.INVALID_SCHEMA.because("the record has no id or no version");
        }
        var source = SchemaJson.source(json);
        var guid = json.path("guid").isString() ? json.get("guid").asString("") : source.guid();
        return new Version(key, id, guid, source, json.path("deleted").asBoolean(false));
    }

    private static Config config(JsonNode json) {
        return new Config(
                SchemaJson.constant(Compatibility.values(), json.path("compatibilityLevel"))
                        .orElse(null),
                json.path("normalize").isBoolean() ? json.get("normalize").asBoolean() : null);
    }

    private static @Nullable Change own(JsonNode json) {
        if (json.has("retiredId")) {
            return new Change.Retire(
                    json.get("retiredId").asInt(0), json.path("fingerprint").asString(""));
        }
        return json.has("history") ? new Change.SetHistory(json.get("history").asString("")) : null;
    }
}
