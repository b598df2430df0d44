package io.takhin.cli.backup;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Block.Field;
import io.takhin.cli.output.ShortNumbers;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.probe.NodeClients;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code backup status}. */
public record BackupStatusCommand(Clients clients) implements Command {

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);

    private static final Option<Optional<Duration>> MAX_AGE = Option.value(
            "--max-age", "TIME", "also fail if the newest restore point is older, e.g. 5m", Values::duration);

    private static final Table<Node> NODES = new Table<Node>()
            .left("NODE", Node::id)
            .right(
                    "RATE",
                    node -> node.backup() == null
                            ? ""
                            : Text.bytes(node.backup().bytesPerSecond()) + "/s")
            .right(
                    "STORED",
                    node -> node.backup() == null
                            ? ""
                            : Text.bytes(node.backup().storedBytes()))
            .sentence("PROBLEM", node -> node.problem() == null ? "" : node.problem());

    private static final View<Status> VIEW =
            new View<>(Status::nodes, BackupStatusCommand::failing, BackupStatusCommand::layout);

    @Doc("The state of the cluster's continuous backup.")
    record Status(
            @Doc("Where it is stored.") String url,

            @Doc("Its restore points, as the metadata leader has observed them.")
            BackupProgress progress,

            @Doc("The nodes that answered.") List<Node> nodes) {}

    @Doc("The backup of a node.")
    record Node(
            @Doc("The id of the node.") String id,

            @Doc("What it stores; absent if it has no backup.url.") @Nullable
            BackupMetrics backup,

            @Doc("Why the backup does not work on it; absent without a problem.") @Nullable
            String problem) {}

    @Override
    public Description description() {
        return Description.of("backup status", "show the age of the newest restore point")
                .details("Shows the newest restore point whose manifest is stored, when the cluster last found all of"
                        + " its objects in the store, and when a restore was last rehearsed. Exits 10 if there is no"
                        + " restore point yet, or if a node reports a problem. -o name prints only these nodes.")
                .options(MAX_AGE)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONDITION_FALSE)
                .example("takhin backup status --max-age 5m", "for scripts: would a disaster lose more than 5 minutes?")
                .output(Status.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var status = read(invocation);
        invocation.print(VIEW, status);
        var maxAge = invocation.get(MAX_AGE);
        if (!failing(status).isEmpty()) {
            throw failed("the backup does not work on node " + String.join(", ", failing(status)));
        }
        if (status.progress().ageMs() < 0) {
            throw failed(
                    status.progress().node() < 0
                            ? "no restore point is known: the metadata leader has not reported one"
                            : "there is no restore point yet: the first copy is not complete");
        }
        if (maxAge.isPresent() && status.progress().ageMs() > maxAge.get().toMillis()) {
            throw failed("the newest restore point is older than " + Text.duration(maxAge.get()));
        }
    }

    private static TakhinException failed(String message) {
        return TakhinException.of(ErrorCode.CONDITION_FALSE, message);
    }

    private static List<String> failing(Status status) {
        return status.nodes().stream()
                .filter(node -> node.problem() != null)
                .map(Node::id)
                .toList();
    }

    private Status read(Invocation invocation) throws InterruptedException {
        try (var probe = new NodeClients(clients, invocation.globals())) {
            var nodes = new ArrayList<Node>();
            var request = new NodeMetrics.Request(1);
            for (var answer : probe.query(
                    probe.cluster(invocation.globals().timeoutOrDefault()).nodes(),
                    NODE_TIMEOUT,
                    node -> node.call(AdminMethods.METRICS, request, NODE_TIMEOUT))) {
                if (answer.reply().isPresent()) {
                    var backup = answer.reply().get().backup();
                    var problem = backup == null ? "backup.url is not set" : backup.problem();
                    nodes.add(new Node(answer.reply().get().nodeId(), backup, problem));
                } else {
                    invocation.note("node " + answer.node().id() + " is missing: " + answer.problem());
                }
            }
            // The node that writes the backup has the current state. The other nodes report what they last received
            // from it.
            var newest = nodes.stream()
                    .filter(node -> node.backup() != null)
                    .max(Comparator.comparing(BackupStatusCommand::writes)
                            .thenComparing(node -> Objects.requireNonNull(node.backup())
                                    .progress()
                                    .writer()))
                    .map(Node::backup)
                    .orElseThrow(() -> TakhinException.of(ErrorCode.NOT_FOUND, "no node stores a backup")
                            .withHint("set backup.url in the configuration of all nodes"));
            return new Status(newest.url(), newest.progress(), nodes);
        }
    }

    private static boolean writes(Node node) {
        return node.backup() != null
                && node.id().equals(String.valueOf(node.backup().progress().node()));
    }

    private static List<Block> layout(Status status, boolean wide) {
        var progress = status.progress();
        var fields = new ArrayList<Field>();
        fields.add(new Field(
                "Restore point",
                progress.ageMs() < 0
                        ? "none"
                        : Text.time(progress.restorePointMs()) + " (" + ShortNumbers.span(progress.ageMs()) + " ago)"));
        if (progress.pendingBytes() > 0) {
            fields.add(new Field("Still to store", Text.bytes(progress.pendingBytes())));
        }
        fields.add(new Field("Stored in", status.url()));
        if (!progress.keyId().isEmpty()) {
            fields.add(new Field(
                    "Encrypted", progress.keyId().equals(FullCopy.PLAIN) ? "no" : "with key " + progress.keyId()));
        }
        fields.add(new Field("Store checked", progress.checkedMs() == 0 ? "not yet" : Text.time(progress.checkedMs())));
        fields.add(new Field(
                "Rehearsed",
                progress.rehearsedMs() == 0
                        ? "never: run takhin backup verify URL --restore"
                        : Text.time(progress.rehearsedMs())));
        if (progress.otherTimelines() > 0) {
            fields.add(new Field(
                    "Timeline",
                    progress.writer() + ", beside " + progress.otherTimelines()
                            + " of copies of this cluster or of backup create: a restore needs --timeline"));
        }
        progress.gaps().forEach(gap -> fields.add(new Field("Gap", BackupListCommand.text(gap))));
        return List.of(new Block.Fields(fields), NODES.grid(status.nodes(), wide));
    }
}
