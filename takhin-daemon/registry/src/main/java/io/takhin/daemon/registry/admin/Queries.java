package io.takhin.daemon.registry.admin;

import io.takhin.common.admin.schema.SchemaCheck;
import io.takhin.common.admin.schema.SchemaDiff;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.registry.api.Permissions;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.api.Subjects;
import io.takhin.daemon.registry.core.Config;
import io.takhin.daemon.registry.core.Difference;
import io.takhin.daemon.registry.core.Registrations;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.Version;
import io.takhin.daemon.registry.core.VersionId;
import io.takhin.schema.format.PayloadFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The methods that change nothing, for one caller. */
record Queries(RegistryStore store, Permissions permissions) {

    SchemaList.Reply list(SchemaList.Request request) {
        permissions.requireLogin();
        var image = store.current();
        var all = image.subjects().stream()
                .filter(name -> !image.versions(name, request.deleted()).isEmpty())
                .toList();
        var shown = all.stream()
                .filter(permissions::shows)
                .map(name -> subject(image, name))
                .toList();
        return new SchemaList.Reply(true, image.level(RegistryImage.GLOBAL), shown, shown.size() < all.size());
    }

    private static SchemaList.Subject subject(RegistryImage image, String name) {
        var live = image.versions(name, false);
        var versions = live.isEmpty() ? image.versions(name, true) : live;
        var last = versions.getLast();
        return new SchemaList.Subject(
                name,
                last.source().type(),
                last.key().number(),
                last.id(),
                versions.size(),
                image.ownConfig(name).map(Config::level).orElse(null),
                live.isEmpty());
    }

    SchemaGet.Reply get(SchemaGet.Request request) {
        permissions.requireLogin();
        var image = store.current();
        Optional.ofNullable(request.subject()).map(Subjects::name).ifPresent(permissions::readable);
        Version version;
        if (request.subject() != null && request.id() == null) {
            var key = Conversions.key(request.subject(), request.version());
            version = Conversions.existing(image, key);
        } else if (request.id() != null && request.subject() == null) {
            var id = request.id().toLowerCase(Locale.ROOT);
            boolean isNumber = id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE;
            version = permissions
                    .holder(
                            image,
                            isNumber ? Integer.parseInt(id) : image.idOf(id).orElse(-1))
                    .orElseThrow(() -> unknown("schema " + id));
        } else {
            throw Code.BAD_REQUEST.because("Specify either a subject or an id.");
        }
        var subject = version.key().subject();
        return new SchemaGet.Reply(
                Conversions.shown(version, request.indented() && isValid(image, version)),
                image.level(subject),
                image.versions(subject, false).stream()
                        .map(each -> each.key().number())
                        .toList());
    }

    /** Only its exact text finds a schema again that another registry has accepted, and this one can't parse. */
    private boolean isValid(RegistryImage image, Version version) {
        try {
            var _ = store.parsing(parser -> parser.parse(image, version.source()));
            return true;
        } catch (RegistryException e) {
            return false;
        }
    }

    private static RegistryException unknown(String schema) {
        return Code.SCHEMA_NOT_FOUND.because(schema + " is not in this cluster's registry");
    }

    /** The format of a schema that a record names. */
    PayloadFormat format(SchemaId id) {
        var image = store.recent().filter(recent -> recent.idOf(id).isPresent()).orElseGet(store::current);
        var version = permissions.holder(image, image.idOf(id).orElse(-1)).orElseThrow(() -> unknown(id.text()));
        return store.parsing(parser -> parser.parse(image, version.source()).payloads());
    }

    SchemaCheck.Reply check(SchemaCheck.Request request) {
        var subject = permissions.readable(Subjects.name(request.subject()));
        var schema = Conversions.request(subject, request.schema(), permissions, UnaryOperator.identity());
        var image = store.current();
        return store.parsing(parser -> {
            var registrations = new Registrations(image, parser);
            var known = registrations
                    .registered(schema)
                    .map(version -> version.key().number());
            var problems = known.isPresent() ? List.<String>of() : registrations.problems(schema);
            return new SchemaCheck.Reply(
                    subject,
                    problems.isEmpty(),
                    image.level(subject),
                    Conversions.latest(image, subject),
                    known.orElse(null),
                    problems);
        });
    }

    SchemaDiff.Reply diff(SchemaDiff.Request request) {
        var subject = permissions.readable(Subjects.name(request.subject()));
        var image = store.current();
        var given = request.schema() == null
                ? null
                : Conversions.request(subject, request.schema(), permissions, UnaryOperator.identity());
        var to = Conversions.existing(image, Conversions.key(subject, given == null ? request.to() : request.from()));
        var from = given != null
                ? to
                : request.from() > 0
                        ? Conversions.existing(image, Conversions.key(subject, request.from()))
                        : previous(image, to.key());
        var difference = store.parsing(parser -> Difference.of(
                parser.parse(image, from.source()),
                given == null ? parser.parse(image, to.source()) : new Registrations(image, parser).parse(given)));
        return new SchemaDiff.Reply(
                subject,
                from.key().number(),
                given == null ? to.key().number() : null,
                difference.lines(),
                difference.backward(),
                difference.forward());
    }

    private static Version previous(RegistryImage image, VersionId key) {
        return image.versions(key.subject(), false).reversed().stream()
                .filter(version -> version.key().number() < key.number())
                .findFirst()
                .orElseThrow(() -> Code.VERSION_NOT_FOUND.because(
                        "subject " + key.subject() + " has no version before " + key.number()));
    }
}
