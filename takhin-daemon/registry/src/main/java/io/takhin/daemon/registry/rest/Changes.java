package io.takhin.daemon.registry.rest;

import io.takhin.common.error.Applied;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.security.Acl.Operation;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.api.Subjects;
import io.takhin.daemon.registry.core.Config;
import io.takhin.daemon.registry.core.Deletions;
import io.takhin.daemon.registry.core.Mode;
import io.takhin.daemon.registry.core.Registrations;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaJson;
import io.takhin.daemon.registry.core.Settings;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;

/** The requests that change the registry. Each change is written to the audit log. */
record Changes(RegistryStore store, AuditTrail audit, RandomGenerator random) {

    /** The members of Confluent's config that would change what clients get. Ignoring them would mislead. */
    private static final List<String> UNSUPPORTED_CONFIGS = List.of(
            "alias", "compatibilityGroup", "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet");

    JsonNode register(Call call) {
        call.permissions().require(Operation.WRITE, named(call));
        var request = Reads.schemaOf(call);
        if (request.source().ruleSet() != null) {
            throw Subjects.unsupported("rules");
        }
        var version = change(
                call,
                "schema.register",
                (image, history) ->
                        store.parsing(parser -> new Registrations(image, parser).register(request, history, random)),
                added -> "version " + added.key().number() + ", id " + added.id());
        return SchemaJson.object()
                .put("id", version.id())
                .put("version", version.key().number())
                .put("guid", version.guid());
    }

    private static String named(Call call) {
        if (call.subject().equals(RegistryImage.GLOBAL)) {
            throw Code.INVALID_SUBJECT.because("The name of a subject must not be empty.");
        }
        return call.subject();
    }

    JsonNode deleteSubject(Call call) {
        var subject = call.permissions().require(Operation.DELETE, named(call));
        boolean permanent = call.flag("permanent");
        var versions = change(
                call,
                permanent ? "schema.delete-permanently" : "schema.delete",
                (image, _) -> new Deletions(image).subject(subject, permanent),
                _ -> "all versions");
        return Reads.array(versions.stream().map(IntNode::valueOf));
    }

    JsonNode deleteVersion(Call call) {
        call.permissions().require(Operation.DELETE, named(call));
        var key = call.version();
        boolean permanent = call.flag("permanent");
        return IntNode.valueOf(change(
                call,
                permanent ? "schema.delete-permanently" : "schema.delete",
                (image, _) -> new Deletions(image).version(key, permanent),
                number -> "version " + number));
    }

    JsonNode setConfig(Call call) {
        var subject = call.permissions().require(Operation.ALTER_CONFIGS, call.subject());
        var config = config(call.body());
        var set = change(
                call,
                "schema.set-config",
                (image, _) -> new Settings(image).setConfig(subject, config),
                result -> SchemaJson.of(result, "level").toString());
        return SchemaJson.of(set, "compatibility");
    }

    private static Config config(JsonNode body) {
        for (var name : UNSUPPORTED_CONFIGS) {
            if (!body.path(name).asString("").isEmpty() || SchemaJson.opaque(body.path(name)) != null) {
                throw Subjects.unsupported("the config " + name);
            }
        }
        var normalize =
                body.path("normalize").isBoolean() ? body.get("normalize").asBoolean() : null;
        // Some clients send the name that they got from a GET.
        var name = body.path(body.hasNonNull("compatibility") ? "compatibility" : "compatibilityLevel");
        var level = SchemaJson.constant(Compatibility.values(), name);
        if (level.isEmpty() && (name.isString() || normalize == null)) {
            throw Code.INVALID_LEVEL.because(
                    "Invalid compatibility level. Valid values are " + Arrays.toString(Compatibility.values()));
        }
        return new Config(level.orElse(null), normalize);
    }

    JsonNode deleteConfig(Call call) {
        var subject = call.permissions().require(Operation.ALTER_CONFIGS, call.subject());
        var before =
                change(call, "schema.delete-config", (image, _) -> new Settings(image).deleteConfig(subject), _ -> "");
        return SchemaJson.of(before, "compatibilityLevel");
    }

    JsonNode setMode(Call call) {
        var subject = call.permissions().require(Operation.ALTER_CONFIGS, call.subject());
        var mode = SchemaJson.constant(Mode.values(), call.body().path("mode"))
                .orElseThrow(() ->
                        Code.INVALID_MODE.because("Invalid mode. Valid values are " + Arrays.toString(Mode.values())));
        boolean force = call.flag("force");
        return json(change(
                call, "schema.set-mode", (image, _) -> new Settings(image).setMode(subject, mode, force), Mode::name));
    }

    JsonNode deleteMode(Call call) {
        var subject = call.permissions().require(Operation.ALTER_CONFIGS, call.subject());
        return json(change(call, "schema.delete-mode", (image, _) -> new Settings(image).deleteMode(subject), _ -> ""));
    }

    private static JsonNode json(Mode mode) {
        return SchemaJson.object().put("mode", mode.name());
    }

    private <T> T change(Call call, String operation, RegistryStore.Decider<T> decider, Function<T, String> details) {
        var resource = call.subject().equals(RegistryImage.GLOBAL) ? "all subjects" : "subject " + call.subject();
        try {
            var decision = store.change(decider);
            if (!decision.changes().isEmpty()) {
                var detail = details.apply(decision.result());
                var resources = List.of(detail.isEmpty() ? resource : resource + ": " + detail);
                audit.changed(call.request().caller(), operation, resources, Applied.YES);
            }
            return decision.result();
        } catch (RegistryException e) {
            if (e.code() == Code.OUTCOME_UNKNOWN) {
                audit.changed(call.request().caller(), operation, List.of(resource), Applied.UNKNOWN);
            }
            throw e;
        }
    }
}
