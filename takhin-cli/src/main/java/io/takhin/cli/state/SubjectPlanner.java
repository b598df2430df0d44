package io.takhin.cli.state;

import io.takhin.cli.command.Values;
import io.takhin.cli.schema.Parts;
import io.takhin.cli.schema.SchemaFiles;
import io.takhin.cli.schema.SchemaOptions;
import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.cli.state.ApplyResult.Kind;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.schema.NewSchema;
import io.takhin.common.admin.schema.SchemaDelete;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.schema.SchemaReference;
import io.takhin.common.schema.SchemaVersion;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the changes of subjects.
 *
 * @param directory where the files of schemas are looked for
 */
record SubjectPlanner(AdminClient client, Duration timeout, Path directory, Plan plan) {

    void plan(ClusterState state) {
        var global = state.compatibility();
        var wanted = state.subjects();
        var existing = client.call(SchemaMethods.LIST, new SchemaList.Request(false), timeout);
        if (!existing.enabled() && (global != null || (wanted != null && !wanted.isEmpty()))) {
            throw SchemaMethods.off();
        }
        var level = global == null ? existing.compatibility() : read("compatibility", SchemaOptions::level, global);
        var entries = Objects.requireNonNullElse(wanted, List.<ClusterState.Subject>of()).stream()
                .map(this::entry)
                .toList();
        var known = existing.subjects().stream()
                .map(SchemaList.Subject::name)
                .collect(Collectors.toCollection(TreeSet::new));
        var first = level == existing.compatibility()
                ? List.<SchemaRegister.Entry>of()
                : List.of(new SchemaRegister.Entry("", null, level, 0));
        var parts = Parts.of(related(entries), group -> RecordJson.toBytes(group).length);
        boolean isFirst = true;
        for (var part : parts.isEmpty() && !first.isEmpty() ? List.of(List.<List<SchemaRegister.Entry>>of()) : parts) {
            // Each request has the global level, because no dry run sees the changes of the others.
            register(
                    Stream.concat(first.stream(), part.stream().flatMap(List::stream))
                            .toList(),
                    known,
                    isFirst);
            isFirst = false;
        }
        if (wanted != null) {
            entries.forEach(entry -> known.remove(entry.subject()));
            Objects.requireNonNullElse(state.topics(), List.<ClusterState.Topic>of())
                    .forEach(topic -> requireSubjects(topic, known));
            unlisted(existing.subjects().stream()
                    .map(SchemaList.Subject::name)
                    .filter(known::contains)
                    .toList());
        }
    }

    /** A topic would refuse all records without the subject that it demands. */
    private void requireSubjects(ClusterState.Topic topic, Set<String> unlisted) {
        for (var part : List.of("key", "value")) {
            var demand = Objects.requireNonNullElse(topic.configs(), Map.<String, String>of())
                    .getOrDefault("schema.validation." + part, "none");
            if (plan.prune() && !demand.equals("none") && unlisted.contains(topic.name() + "-" + part)) {
                plan.conflict("--prune would delete subject " + topic.name() + "-" + part + ", which topic "
                        + topic.name() + " demands");
            }
        }
    }

    private static <T> T read(String what, Function<String, T> reader, String text) {
        return Values.read(what, words -> reader.apply(words.getFirst()), List.of(text));
    }

    private SchemaRegister.Entry entry(ClusterState.Subject subject) {
        var name = "subject " + subject.name();
        var file = subject.schemaFile() == null
                ? null
                : directory.resolve(subject.schemaFile()).toString();
        var text = file == null ? subject.schema() : SchemaFiles.read(file, InputStream.nullInputStream());
        if (text == null || (file != null && subject.schema() != null)) {
            throw TakhinException.of(ErrorCode.USAGE, name + " needs either a schema or a schemaFile");
        }
        var type = Optional.ofNullable(subject.type())
                .map(word -> read(name, SchemaOptions::type, word))
                .or(() -> SchemaFiles.type(Objects.requireNonNullElse(file, ""), text))
                .orElseThrow(() -> TakhinException.of(ErrorCode.USAGE, name + " needs a type: avro, protobuf or json"));
        return new SchemaRegister.Entry(
                subject.name(),
                new NewSchema(type, text, Objects.requireNonNullElse(subject.references(), List.of())),
                subject.compatibility() == null ? null : read(name, SchemaOptions::level, subject.compatibility()),
                Objects.requireNonNullElse(subject.version(), 0));
    }

    /** Groups the entries that share a subject or are connected by references, each after those that it refers to. */
    private static List<List<SchemaRegister.Entry>> related(List<SchemaRegister.Entry> entries) {
        var roots = new HashMap<String, String>();
        var bySubject = entries.stream().collect(Collectors.groupingBy(SchemaRegister.Entry::subject));
        var ordered = new LinkedHashSet<SchemaRegister.Entry>();
        var visited = new HashSet<SchemaRegister.Entry>();
        for (var entry : entries) {
            references(entry)
                    .filter(each -> bySubject.containsKey(each.subject()))
                    .forEach(each -> roots.put(root(roots, entry.subject()), root(roots, each.subject())));
            visit(entry, bySubject, visited, ordered);
        }
        return List.copyOf(ordered.stream()
                .collect(Collectors.groupingBy(
                        entry -> root(roots, entry.subject()), LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    private static String root(Map<String, String> roots, String subject) {
        var root = subject;
        while (!roots.getOrDefault(root, root).equals(root)) {
            root = roots.getOrDefault(root, root);
        }
        return root;
    }

    private static Stream<SchemaReference> references(SchemaRegister.Entry entry) {
        return Objects.requireNonNull(entry.schema()).references().stream();
    }

    private static void visit(
            SchemaRegister.Entry entry,
            Map<String, List<SchemaRegister.Entry>> bySubject,
            Set<SchemaRegister.Entry> visited,
            Set<SchemaRegister.Entry> ordered) {
        if (visited.add(entry)) {
            bySubject.getOrDefault(entry.subject(), List.of()).stream()
                    .takeWhile(earlier -> !earlier.equals(entry))
                    .forEach(earlier -> visit(earlier, bySubject, visited, ordered));
            references(entry)
                    .forEach(reference -> bySubject.getOrDefault(reference.subject(), List.of()).stream()
                            .filter(target -> reference.version() == 0
                                    || target.label() == 0
                                    || target.label() == reference.version())
                            .forEach(target -> visit(target, bySubject, visited, ordered)));
            ordered.add(entry);
        }
    }

    private void register(List<SchemaRegister.Entry> entries, Set<String> known, boolean withGlobal) {
        var changes = new ArrayList<Change>();
        var last = new TreeMap<String, SchemaRegister.Result>();
        for (var result : client.call(SchemaMethods.REGISTER, new SchemaRegister.Request(entries, true), timeout)
                .results()) {
            last.put(result.subject(), result);
            var detail = Stream.of(
                            result.version() != null && result.id() == null ? "version " + result.version() : "",
                            result.compatibility() == null
                                    ? ""
                                    : "compatibility " + Values.name(result.compatibility()))
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining(", "));
            if (result.changed() && !result.subject().isEmpty()) {
                changes.add(new Change(
                        known.add(result.subject()) ? Action.CREATE : Action.ALTER,
                        Kind.SUBJECT,
                        result.subject(),
                        detail));
            } else if (result.changed() && withGlobal) {
                changes.add(new Change(Action.ALTER, Kind.DEFAULTS, "subjects", detail));
            }
        }
        last.values().stream()
                .filter(result -> !Objects.equals(result.version(), result.latest()))
                .forEach(result -> plan.differs("the schema of subject " + result.subject() + " is its version "
                        + result.version() + ", but the latest is " + result.latest()));
        plan.add(changes, dryRun -> {
            if (!dryRun) {
                client.call(SchemaMethods.REGISTER, new SchemaRegister.Request(entries, false), timeout);
            }
        });
    }

    private void unlisted(List<String> subjects) {
        if (!plan.prune()) {
            subjects.forEach(subject -> plan.unlisted("subject " + subject));
        } else if (!subjects.isEmpty()) {
            plan.add(
                    subjects.stream()
                            .map(subject -> new Change(Action.DELETE, Kind.SUBJECT, subject, "soft deletion"))
                            .toList(),
                    dryRun -> client.call(
                            SchemaMethods.DELETE, new SchemaDelete.Request(subjects, 0, false, dryRun, null), timeout));
        }
    }

    /** The latest version of each subject, and the older ones that these refer to. */
    static List<ClusterState.Subject> export(AdminClient client, Duration timeout, SchemaList.Reply list) {
        if (list.incomplete()) {
            throw TakhinException.of(
                            ErrorCode.UNAUTHORIZED, "an export needs all subjects, and you may not read some of them")
                    .withHint("use a login that may read all subjects, or leave them out with --only");
        }
        var levels = new HashMap<String, String>();
        var wanted = new ArrayDeque<SchemaReference>();
        for (var subject : list.subjects()) {
            Optional.ofNullable(subject.compatibility())
                    .ifPresent(level -> levels.put(subject.name(), Values.name(level)));
            wanted.add(new SchemaReference("", subject.name(), subject.version()));
        }
        var versions = new TreeMap<SchemaReference, SchemaVersion>(
                Comparator.comparing(SchemaReference::subject).thenComparingInt(SchemaReference::version));
        var referenced = new HashSet<SchemaVersion>();
        while (!wanted.isEmpty()) {
            var next = wanted.remove();
            if (!versions.containsKey(next)) {
                var version = client.call(
                                SchemaMethods.GET,
                                new SchemaGet.Request(next.subject(), next.version(), null, true),
                                timeout)
                        .version();
                versions.put(next, version);
                wanted.addAll(version.references());
            }
            if (!next.name().isEmpty()) {
                referenced.add(versions.get(next));
            }
        }
        return versions.values().stream()
                .map(version -> new ClusterState.Subject(
                        version.subject(),
                        referenced.contains(version) ? version.version() : null,
                        levels.get(version.subject()),
                        Values.name(version.type()),
                        version.references().isEmpty() ? null : version.references(),
                        null,
                        version.schema()))
                .toList();
    }
}
