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
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** {@code backup status}. */
public record BackupStatusCommand(Clients clients) implements Command {

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);

    private static final Option<Optional<Duration>> MAX_AGE = Option.value(
            "--max-age", "TIME", "also fail if the newest restorable state is older, e.g. 5m", Values::duration);

    private static final Table<Node> NODES = new Table<Node>()
            .left("NODE", Node::id)
            .left(
                    "STORED UNTIL",
                    node -> node.backup() == null ? "" : time(node.backup().untilMs()))
            .right("WAITING", node -> size(node, BackupMetrics::pendingBytes))
            .right("RATE", node -> node.backup() == null ? "" : size(node, BackupMetrics::bytesPerSecond) + "/s")
            .right("STORED", node -> size(node, BackupMetrics::storedBytes))
            .sentence("PROBLEM", node -> node.problem() == null ? "" : node.problem());

    private static final View<Status> VIEW = new View<>(
            Status::nodes,
            status -> status.nodes().stream()
                    .filter(node -> node.problem() != null)
                    .map(Node::id)
                    .toList(),
            BackupStatusCommand::layout);

    @Doc("The state of the cluster's continuous backup.")
    record Status(
            @Doc("Where it is stored.") String url,

            @Doc("Whether it is encrypted with a key of the operator.")
            boolean encrypted,

            @Doc("The time of the newest state that can be restored, in ms since the epoch; 0 before the first copy"
                    + " is complete.")
            long untilMs,

            @Doc("Its age, in ms.") long ageMs,
            @Doc("The nodes that answered.") List<Node> nodes) {}

    @Doc("The backup of a node.")
    record Node(
            @Doc("The id of the node.") String id,

            @Doc("What it stores; absent if it has no backup.url.") @Nullable
            BackupMetrics backup,

            @Doc("Why it can't store its records; absent without a problem.") @Nullable
            String problem) {}

    @Override
    public Description description() {
        return Description.of("backup status", "show how old the newest state is that can be restored")
                .details("Asks every node what it has stored of the partitions that it leads. WAITING is the size of"
                        + " the records that are not stored yet. Exits 10 if a node can't store its records. -o name"
                        + " prints only these nodes.")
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
        var failing = status.nodes().stream()
                .filter(node -> node.problem() != null)
                .map(Node::id)
                .toList();
        if (!failing.isEmpty()) {
            throw TakhinException.of(
                    ErrorCode.CONDITION_FALSE, "the backup does not work on node " + String.join(", ", failing));
        }
        var maxAge = invocation.get(MAX_AGE);
        if (maxAge.isPresent() && status.ageMs() > maxAge.get().toMillis()) {
            throw TakhinException.of(
                    ErrorCode.CONDITION_FALSE,
                    "the newest restorable state is older than " + Text.duration(maxAge.get()));
        }
    }

    private Status read(Invocation invocation) throws InterruptedException {
        try (var probe = new NodeClients(clients, invocation.globals())) {
            var nodes = new ArrayList<Node>();
            var request = new NodeMetrics.Request(1);
            for (var answer : probe.ask(
                    probe.cluster(invocation.globals().timeoutOrDefault()).nodes(),
                    NODE_TIMEOUT,
                    node -> node.call(AdminMethods.METRICS, request, NODE_TIMEOUT))) {
                if (answer.reply().isPresent()) {
                    nodes.add(node(answer.reply().get()));
                } else {
                    invocation.note("node " + answer.node().id() + " is missing: " + answer.problem());
                }
            }
            var backups = nodes.stream()
                    .flatMap(node -> Optional.ofNullable(node.backup()).stream())
                    .toList();
            if (backups.isEmpty()) {
                throw TakhinException.of(ErrorCode.NOT_FOUND, "no node stores a backup")
                        .withHint("set backup.url in the configuration of all nodes");
            }
            long untilMs =
                    backups.stream().mapToLong(BackupMetrics::untilMs).min().orElse(0);
            long nowMs = invocation.console().clock().millis();
            return new Status(
                    backups.getFirst().url(),
                    backups.getFirst().encrypted(),
                    untilMs,
                    Math.max(0, nowMs - untilMs),
                    nodes);
        }
    }

    private static Node node(NodeMetrics metrics) {
        var backup = metrics.backup();
        return new Node(metrics.nodeId(), backup, backup == null ? "backup.url is not set" : backup.problem());
    }

    private static List<Block> layout(Status status, boolean wide) {
        return List.of(
                new Block.Fields(List.of(
                        new Field("Restorable until", time(status.untilMs()) + age(status)),
                        new Field("Stored in", status.url()),
                        new Field("Encrypted", status.encrypted() ? "yes" : "no"))),
                NODES.grid(status.nodes(), wide));
    }

    private static String age(Status status) {
        return status.untilMs() == 0 ? "" : " (" + ShortNumbers.span(status.ageMs()) + " ago)";
    }

    private static String time(long ms) {
        return ms == 0 ? "first copy incomplete" : Text.time(ms);
    }

    private static String size(Node node, ToLongFunction<BackupMetrics> size) {
        return node.backup() == null ? "" : Text.bytes(size.applyAsLong(node.backup()));
    }
}
