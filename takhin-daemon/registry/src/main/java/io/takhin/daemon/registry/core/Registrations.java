package io.takhin.daemon.registry.core;

import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaType;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.schema.format.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Looks up, checks and registers schemas in one state of the registry. Refusals are {@link RegistryException}s. Used by
 * the thread of its {@link ParsedSchemas}.
 */
public record Registrations(RegistryImage image, ParsedSchemas parser) {

    /** The least that ids skip in a new {@link History}: more than a registry has assigned since its backup. */
    static final int IDS_SKIPPED = 1_000_000;

    /** A skip has a random part of up to the remaining ids divided by this, so two restores of a backup differ. */
    private static final int RANDOM_SKIP_DIVISOR = 64;

    /** How many of a subject's versions are parsed to find one that has another text, but is equal. */
    private static final int PARSED_VERSIONS_MAX = 100;

    private static final int MESSAGES_MAX = 20;

    /**
     * A schema that a client has sent.
     *
     * @param normalize whether the client asks for normalization
     * @param id the id that the client has chosen, 0 for none
     * @param version the number that the client has chosen, 0 for none
     */
    public record Request(String subject, Source source, boolean normalize, int id, int version) {}

    /** A valid schema, as it was sent and as it would be stored. */
    private record Candidate(Source sent, Source canonical, ParsedSchema parsed, boolean normalize) {}

    /** The version of a subject that has a schema; throws SUBJECT_NOT_FOUND or SCHEMA_NOT_FOUND. */
    public Version lookUp(Request request, boolean deleted) {
        var versions = image.existing(request.subject, deleted);
        return versions.reversed().stream()
                .filter(version -> version.source().equals(request.source))
                .findFirst()
                .or(() -> match(candidate(request, true), versions))
                .orElseThrow(() -> Code.SCHEMA_NOT_FOUND.because("Schema not found"));
    }

    /** Parses a schema, whose references may name the latest versions. */
    public ParsedSchema parse(Request request) {
        return candidate(request, false).parsed;
    }

    /** The version of a subject that has a schema, unless it is deleted. */
    public Optional<Version> registered(Request request) {
        return stored(request).or(() -> match(candidate(request, false), image.versions(request.subject, false)));
    }

    /** Why a schema could not be registered in its subject; empty if it is compatible. */
    public List<String> problems(Request request) {
        if (stored(request).isPresent()
                && image.versions(request.subject, false).size() == 1) {
            return List.of();
        }
        var candidate = candidate(request, false);
        requireValid(request.subject, candidate);
        return problems(request.subject, candidate.parsed, earlier(request.subject));
    }

    /** Why a schema is incompatible with one version, in the directions of the subject's level. */
    public List<String> problems(Request request, int version) {
        var candidate = candidate(request, false);
        requireValid(request.subject, candidate);
        var parsed = candidate.parsed;
        return version == VersionId.LATEST
                        && image.versions(request.subject, false).isEmpty()
                ? List.of()
                : problems(
                        request.subject,
                        parsed,
                        List.of(image.existing(new VersionId(request.subject, version), false)));
    }

    /** Adds a schema to a subject, unless the subject has it already. */
    public Decision<Version> register(Request request, History history, RandomGenerator random) {
        var stored = stored(request);
        if (stored.isPresent()) {
            return new Decision<>(List.of(), stored.get());
        }
        var candidate = candidate(request, false);
        var all = image.versions(request.subject, true);
        if (image.mode(request.subject) == Mode.IMPORT && request.id > 0) {
            return imported(request, candidate, all);
        }
        var known = match(candidate, image.versions(request.subject, false))
                .filter(version -> request.id == 0 || request.id == version.id())
                .filter(version ->
                        request.version == 0 || request.version == version.key().number());
        if (known.isPresent()) {
            return new Decision<>(List.of(), known.get());
        }
        requireReadWrite(request);
        requireValid(request.subject, candidate);
        requireNoRules(request.subject);
        var key = next(request.subject, all);
        if (request.version != 0 && request.version != key.number()) {
            throw Code.INVALID_SCHEMA.because("The next version of subject '" + request.subject + "' is " + key.number()
                    + ", not " + request.version);
        }
        var problems = problems(request.subject, candidate.parsed, earlier(request.subject));
        if (!problems.isEmpty()) {
            throw Code.INCOMPATIBLE.because(
                    "Schema being registered is incompatible with an earlier schema for subject \""
                            + request.subject + "\", whose level is " + image.level(request.subject) + ": "
                            + String.join("; ", problems));
        }
        var changes = new ArrayList<Change>();
        var version = match(candidate, all)
                .or(() -> image.withSource(candidate.canonical))
                .or(() -> image.withSource(candidate.sent))
                .map(equal -> new Version(key, equal.id(), equal.guid(), equal.source(), false))
                .orElseGet(() -> new Version(
                        key, nextId(history, random, changes), candidate.canonical.guid(), candidate.canonical, false));
        changes.add(new Change.PutVersion(version));
        return new Decision<>(changes, version);
    }

    /**
     * The version with exactly a request's text. It is found without parsing, which another registry's text may fail.
     */
    private Optional<Version> stored(Request request) {
        return image.versions(request.subject, false).reversed().stream()
                .filter(version -> version.source().isMeantBy(request.source))
                .filter(version -> (request.id == 0 || request.id == version.id())
                        && (request.version == 0
                                || request.version == version.key().number()))
                .findFirst();
    }

    /** A subject whose schema has come with a flaw from another registry can keep evolving with flaws. */
    private void requireValid(String subject, Candidate candidate) {
        var flaw = candidate.parsed.flaw();
        if (flaw.isPresent()
                && image.versions(subject, false).reversed().stream()
                        .limit(1)
                        .noneMatch(latest ->
                                parsed(latest).flatMap(ParsedSchema::flaw).isPresent())) {
            throw Code.INVALID_SCHEMA.because("Invalid schema: " + flaw.get());
        }
    }

    /** The next version would silently lack the rules, which may encrypt fields. */
    private void requireNoRules(String subject) {
        var versions = image.versions(subject, false);
        if (!versions.isEmpty() && versions.getLast().source().ruleSet() != null) {
            throw Code.UNSUPPORTED.because("The latest version of subject '" + subject
                    + "' has rules from another registry, which a new version can't have here; to give them"
                    + " up, delete that version.");
        }
    }

    private void requireReadWrite(Request request) {
        image.requireWritable(request.subject);
        if (image.mode(request.subject) == Mode.IMPORT) {
            throw Code.NOT_PERMITTED.because("Subject '" + request.subject
                    + "' is in import mode, which needs an id; set the mode READWRITE when the import is complete.");
        }
        if (request.id != 0) {
            throw Code.NOT_PERMITTED.because(
                    "Subject '" + request.subject + "' is not in import mode, so the id can't be chosen.");
        }
    }

    private static VersionId next(String subject, List<Version> all) {
        int last = all.isEmpty() ? 0 : all.getLast().key().number();
        if (last == Integer.MAX_VALUE) {
            throw Code.NOT_PERMITTED.because("Subject '" + subject + "' has no version numbers left.");
        }
        return new VersionId(subject, last + 1);
    }

    private int nextId(History history, RandomGenerator random, List<Change> changes) {
        long id = image.maxId() + 1L;
        if (!image.history().equals(Optional.of(history.name()))) {
            changes.add(new Change.SetHistory(history.name()));
            if (image.history().isPresent() || !history.first()) {
                id += IDS_SKIPPED + random.nextInt((Integer.MAX_VALUE - image.maxId()) / RANDOM_SKIP_DIVISOR + 1);
            }
        }
        if (id > Integer.MAX_VALUE) {
            throw Code.NOT_PERMITTED.because("No ids are left after " + image.maxId() + ".");
        }
        return (int) id;
    }

    /** Stores the text as it was sent, because the GUID in existing records depends on it. */
    private Decision<Version> imported(Request request, Candidate candidate, List<Version> all) {
        var holder = image.uses(request.id).findFirst();
        boolean taken = holder.isPresent()
                ? match(candidate, List.of(holder.get())).isEmpty()
                : image.retired(request.id)
                        .filter(known -> !known.equals(candidate.sent.fingerprint())
                                && !known.equals(candidate.canonical.fingerprint()))
                        .isPresent();
        if (taken) {
            throw Code.NOT_PERMITTED.because("Overwrite new schema with id " + request.id + " is not permitted: "
                    + (holder.isPresent()
                            ? "it is the id of " + holder.get().key().text()
                            : "a deleted schema had it")
                    + ", and records may still carry it.");
        }
        var same = all.stream()
                .filter(version -> request.version == 0
                        ? version.id() == request.id && !version.deleted()
                        : version.key().number() == request.version)
                .findFirst();
        if (same.isPresent() && same.get().id() != request.id) {
            throw Code.NOT_PERMITTED.because(
                    "The id of " + same.get().key().text() + " is " + same.get().id() + ", not " + request.id + ".");
        }
        if (same.isPresent() && !same.get().deleted()) {
            return new Decision<>(List.of(), same.get());
        }
        var key = request.version == 0 ? next(request.subject, all) : new VersionId(request.subject, request.version);
        // Clients that read Protobuf as text could not parse a descriptor.
        boolean isDescriptor = candidate.sent.type() == SchemaType.PROTOBUF
                && !candidate.sent.text().strip().contains(" ");
        var source = holder.map(Version::source).orElse(isDescriptor ? candidate.canonical : candidate.sent);
        var version = new Version(key, request.id, holder.map(Version::guid).orElseGet(source::guid), source, false);
        return new Decision<>(List.of(new Change.PutVersion(version)), version);
    }

    private Candidate candidate(Request request, boolean deletedReferences) {
        var source = request.source;
        var references = source.references().stream()
                .map(reference -> resolved(reference, deletedReferences))
                .toList();
        var sent = new Source(source.type(), source.text(), references, source.metadata(), source.ruleSet());
        var parsed = parser.parse(image, sent);
        boolean normalize = request.normalize
                || Boolean.TRUE.equals(image.config(request.subject).normalize());
        return new Candidate(sent, sent.withText(normalize ? parsed.normalized() : parsed.text()), parsed, normalize);
    }

    private Source.Reference resolved(Source.Reference reference, boolean deleted) {
        try {
            return new Source.Reference(
                    reference.name(),
                    image.existing(reference.target(), deleted).key());
        } catch (RegistryException e) {
            throw ParsedSchemas.missing(reference);
        }
    }

    /** The latest of some versions that equals a schema. Imported texts and those of older releases must be parsed. */
    private Optional<Version> match(Candidate candidate, List<Version> versions) {
        // The order of keys in JSON never has a meaning, but the order of Protobuf's fields shows in generated code.
        Function<ParsedSchema, String> form = candidate.normalize || candidate.sent.type() != SchemaType.PROTOBUF
                ? ParsedSchema::normalized
                : ParsedSchema::text;
        var withoutText = candidate.sent.withText("");
        return versions.reversed().stream()
                .filter(version -> version.source().equals(candidate.canonical)
                        || version.source().equals(candidate.sent))
                .findFirst()
                .or(() -> {
                    var wanted = Optional.of(form.apply(candidate.parsed));
                    return versions.reversed().stream()
                            .filter(version -> version.source().withText("").isMeantBy(withoutText))
                            .limit(PARSED_VERSIONS_MAX)
                            .filter(version -> parsed(version).map(form).equals(wanted))
                            .findFirst();
                });
    }

    /** Parses a stored schema; empty if another registry has accepted a schema that this one refuses. */
    private Optional<ParsedSchema> parsed(Version version) {
        try {
            return Optional.of(parser.parse(image, version.source()));
        } catch (RegistryException e) {
            if (e.code() != Code.INVALID_SCHEMA) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private List<Version> earlier(String subject) {
        var versions = image.versions(subject, false);
        return versions.isEmpty() || image.level(subject).isTransitive() ? versions : List.of(versions.getLast());
    }

    /** The problems with the latest of the given versions that has any. */
    private List<String> problems(String subject, ParsedSchema schema, List<Version> versions) {
        var level = image.level(subject);
        var messages = new ArrayList<String>();
        for (var version : level == Compatibility.NONE ? List.<Version>of() : versions.reversed()) {
            var name = "version " + version.key().number();
            var old = parsed(version).orElse(null);
            if (old == null) {
                return List.of(name + " is not a valid schema here, so only the level NONE accepts a later one");
            }
            if (level.isBackward()) {
                schema.problemsReading(old)
                        .forEach(problem ->
                                messages.add("the new schema as the reader of " + name + ": " + problem.text()));
            }
            if (level.isForward()) {
                old.problemsReading(schema)
                        .forEach(problem -> messages.add(name + " as the reader of the new schema: " + problem.text()));
            }
            if (!messages.isEmpty()) {
                break;
            }
        }
        return messages.stream().limit(MESSAGES_MAX).toList();
    }
}
