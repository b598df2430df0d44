package io.takhin.cli.schema;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.schema.SchemaImport;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaId;
import io.takhin.common.schema.SchemaSource;
import io.takhin.common.schema.SchemaVersion;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code schema import}. */
public record SchemaImportCommand(Clients clients) implements Command {

    private static final Argument<URI> URL =
            Argument.one("URL", "the other registry, such as http://registry:8081", Completes.NOTHING, Values::url);

    /** Names in another context than the default one start with this, and have ids of their own. */
    private static final String CONTEXT = ":.";

    private static final View<SchemaImport.Reply> VIEW = View.of(
            _ -> List.of(),
            (reply, _) -> Stream.concat(
                            Stream.of(line(reply)),
                            reply.differences().stream().map(difference -> "differs: " + difference))
                    .<Block>map(Block.Line::new)
                    .toList());

    @Override
    public Description description() {
        return Description.of("schema import", "copy all schemas of another registry, with their ids")
                .details("Reads any registry with Confluent's REST API from this machine, and changes nothing there."
                        + " Subjects keep their versions, ids, texts, soft deletions and compatibility levels."
                        + " TAKHIN_SCHEMA_REGISTRY_LOGIN holds USER:PASSWORD.")
                .details("If an id or a version already means another schema here, nothing is changed, and the exit"
                        + " code is 4. So import before applications register schemas here. Run it again for the"
                        + " schemas that were added since, a last time when the other registry accepts no new"
                        + " ones.")
                .arguments(URL)
                .options(DryRun.OPTION)
                .exits(ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin schema import http://registry:8081", "move in from another registry")
                .output(SchemaImport.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var timeout = invocation.globals().timeoutOrDefault();
        try (var client = clients.open(invocation.globals())) {
            // Reports a missing permission, or a registry that is off, before the other one is read.
            var _ = client.call(SchemaMethods.IMPORT, new SchemaImport.Request(List.of(), Map.of(), 0, true), timeout);
            var skipped = new ArrayList<String>();
            var parts = read(Registries.remote(invocation, invocation.get(URL)), skipped);
            warnOfUnusable(
                    invocation,
                    parts.stream().flatMap(part -> part.versions().stream()).toList());
            var replies = parts.stream()
                    .map(part -> client.call(SchemaMethods.IMPORT, part, timeout))
                    .toList();
            if (!invocation.get(DryRun.OPTION)) {
                replies = send(client, parts, timeout);
            }
            var total = total(replies);
            invocation.print(VIEW, total);
            skipped.forEach(invocation::warn);
            if (!skipped.isEmpty()) {
                throw new TakhinException(
                        AdminError.of(ErrorCode.PARTIAL, "not all schemas of the other registry can be imported")
                                .withApplied(total.changed() && !total.dryRun() ? Applied.YES : Applied.NO));
            }
        }
    }

    /**
     * The other registry as dry runs. The first one keeps its ids from new schemas, also if the import is interrupted.
     */
    private static List<SchemaImport.Request> read(SchemaSource.Remote other, List<String> skipped) {
        var versions = new ArrayList<SchemaVersion>();
        var levels = new TreeMap<String, Compatibility>();
        var subjects = other.subjects();
        var global = other.compatibility("");
        global.ifPresent(level -> levels.put("", level));
        for (var subject : subjects) {
            if (subject.startsWith(CONTEXT)) {
                skipped.add("subject " + subject + " is left out: this registry has no contexts");
            } else {
                versions.addAll(other.versions(subject));
                other.compatibility(subject).ifPresent(level -> levels.put(subject, level));
            }
        }
        int highest = versions.stream().mapToInt(SchemaVersion::id).max().orElse(0);
        var parts = new ArrayList<SchemaImport.Request>();
        parts.add(new SchemaImport.Request(
                List.of(), Map.of(), highest == 0 ? 0 : Math.max(highest, other.highestId(highest)), true));
        var fitting = versions.stream().filter(version -> {
            boolean fits = RecordJson.toBytes(version).length <= SchemaFiles.REQUEST_BYTES_MAX;
            if (!fits) {
                skipped.add("version " + version.version() + " of subject " + version.subject()
                        + " is left out: it is larger than " + Text.bytes(SchemaFiles.REQUEST_BYTES_MAX));
            }
            return fits;
        });
        Parts.of(fitting.toList(), version -> RecordJson.toBytes(version).length)
                .forEach(part -> parts.add(new SchemaImport.Request(part, Map.of(), 0, true)));
        Parts.of(List.copyOf(levels.keySet()), subject -> RecordJson.toBytes(subject).length)
                .forEach(part -> parts.add(new SchemaImport.Request(
                        List.of(),
                        part.stream().collect(Collectors.toMap(Function.identity(), levels::get)),
                        0,
                        true)));
        return parts;
    }

    private static void warnOfUnusable(Invocation invocation, List<SchemaVersion> versions) {
        var codecs = Registries.codecs();
        var known = new Known(versions.stream()
                .collect(Collectors.toMap(
                        each -> each.version() + " " + each.subject(), Function.identity(), (first, _) -> first)));
        for (var version : versions) {
            var name = "version " + version.version() + " of subject " + version.subject();
            codecs.problem(known, version)
                    .ifPresent(problem -> invocation.warn(name
                            + " is kept for clients, but takhin can neither decode with it nor compare later versions"
                            + " with it: "
                            + problem));
            if (version.ruleSet() != null && version.ruleSet().contains("\"name\"")) {
                invocation.warn(name
                        + " has rules; they are kept for clients, but this registry has no keys for"
                        + " encryption, and accepts no later version");
            }
        }
    }

    /** The versions that were read, by number and subject. */
    private record Known(Map<String, SchemaVersion> versions) implements SchemaSource {

        @Override
        public SchemaVersion schema(SchemaId id) {
            return versions.values().stream()
                    .filter(version -> version.id() == id.number())
                    .findFirst()
                    .orElseThrow(() -> missing(id.text()));
        }

        @Override
        public SchemaVersion version(String subject, int number) {
            return Optional.ofNullable(versions.get(number + " " + subject))
                    .orElseThrow(() -> missing("version " + number + " of subject " + subject));
        }

        private static TakhinException missing(String what) {
            return TakhinException.of(ErrorCode.NOT_FOUND, what + " is not imported");
        }
    }

    private static List<SchemaImport.Reply> send(
            AdminClient client, List<SchemaImport.Request> parts, Duration timeout) {
        var replies = new ArrayList<SchemaImport.Reply>();
        for (var part : parts) {
            try {
                replies.add(client.call(
                        SchemaMethods.IMPORT,
                        new SchemaImport.Request(part.versions(), part.levels(), part.highestId(), false),
                        timeout));
            } catch (TakhinException e) {
                throw replies.stream().noneMatch(SchemaImport.Reply::changed)
                        ? e
                        : new TakhinException(
                                AdminError.of(
                                                ErrorCode.PARTIAL,
                                                "the import is incomplete: "
                                                        + e.error().message())
                                        .withApplied(Applied.YES)
                                        .withHint("run the same command again"),
                                e);
            }
        }
        return replies;
    }

    private static SchemaImport.Reply total(List<SchemaImport.Reply> replies) {
        return new SchemaImport.Reply(
                replies.stream().anyMatch(SchemaImport.Reply::changed) ? Change.CHANGED : Change.UNCHANGED,
                replies.getFirst().dryRun(),
                replies.stream().mapToInt(SchemaImport.Reply::added).sum(),
                replies.stream().mapToInt(SchemaImport.Reply::known).sum(),
                replies.stream().flatMap(reply -> reply.differences().stream()).toList());
    }

    private static String line(SchemaImport.Reply reply) {
        var known = Text.count(reply.known(), "version");
        if (!reply.changed()) {
            return "unchanged: "
                    + (reply.known() == 0
                            ? "the other registry shows no schemas"
                            : "this registry has its " + known + " already");
        }
        return DryRun.verb(reply.dryRun(), "imported ", "import ")
                + (reply.added() == 0 ? "changed levels, deletions or ids" : Text.count(reply.added(), "version"))
                + (reply.known() == 0 ? "" : "; this registry had " + known + " already");
    }
}
