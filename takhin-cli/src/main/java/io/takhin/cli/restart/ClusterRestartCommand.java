package io.takhin.cli.restart;

import io.takhin.cli.client.ProtectedClient;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code cluster restart}. */
public record ClusterRestartCommand(Clients clients) implements Command {

    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);

    private static final Option<NodeCommand> RUN = Option.required(
            "--run", "COMMAND", "the shell command that restarts the node {id} on {host}", NodeCommand::parse);

    private static final Option<Optional<NodeCommand>> UNDO = Option.value(
            "--undo", "COMMAND", "after a failure, take each changed node back with this command", NodeCommand::parse);

    private static final Option<Optional<String>> TO = Option.value(
            "--to", "VERSION", "skip nodes that run this version; fail if a node returns with another", Values::text);

    private static final Option<List<String>> NODE = Option.list(
                    "--node", "ID", "restart only this node, even if it is down; may be repeated", Values::nodeId)
            .completing(Completes.NODE);

    private static final Option<Duration> SETTLE = Option.value(
            "--settle",
            "TIME",
            "how long a node must stay in sync before the next one follows (default: 5s)",
            Values::duration,
            Duration.ofSeconds(5));

    private static final Option<Boolean> NO_TRANSFER = Option.flag(
            "--no-transfer", "let each node transfer its leadership when it gets SIGTERM, which keeps leaders spread");

    private static final Option<Boolean> FROM_START =
            Option.flag("--from-start", "restart all nodes, instead of continuing an earlier run");

    @Override
    public Description description() {
        return Description.of("cluster restart", "restart or upgrade the nodes one by one")
                .details("For each node, the leaders last: waits until all nodes are in sync, moves leadership away,"
                        + " runs COMMAND with sh on this machine, and waits until the node has a new process, is in"
                        + " sync and serves clients. {id} in COMMAND is the node's id, and {host} the host of its Raft"
                        + " address. --timeout applies to each of these steps (default: 5m).")
                .details("Stops at the first node whose command fails or does not restart it, or that does not return."
                        + " With --undo, the changed nodes are then taken back, the failed one first. Exits 11 if"
                        + " nodes stay changed, and 10 if none does. The output says which version each node runs.")
                .details("Asks first if clients will notice: with fewer than three voters, or with topics that have"
                        + " fewer than three replicas.")
                .details("After an interruption or a failure, the same command continues where it has stopped, if the"
                        + " same user runs it on this machine within a day. It may run COMMAND again for that node."
                        + " No node is drained; leaders are balanced again ten minutes after the last transfer.")
                .options(RUN, UNDO, TO, NODE, SETTLE, NO_TRANSFER, FROM_START, DryRun.OPTION)
                .exits(
                        ExitCode.NOT_FOUND,
                        ExitCode.CONFLICT,
                        ExitCode.REFUSED,
                        ExitCode.NO_LEADER,
                        ExitCode.CONDITION_FALSE,
                        ExitCode.PARTIAL,
                        ExitCode.INTERRUPTED)
                .example(
                        "takhin cluster restart --run 'ssh {host} sudo systemctl restart takhin'",
                        "after a change of settings")
                .example(
                        "takhin cluster restart --run 'ssh {host} ./install new' --undo 'ssh {host} ./install old'",
                        "upgrade, and go back if a node fails")
                .example("takhin cluster restart --run './restart {id}' --dry-run", "show the order and the commands")
                .output(RestartResult.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var request = new RestartRequest(
                invocation.get(RUN),
                invocation.get(UNDO),
                invocation.get(NODE),
                invocation.get(TO),
                invocation.globals().timeout().orElse(TIMEOUT_DEFAULT),
                invocation.get(SETTLE),
                !invocation.get(NO_TRANSFER),
                invocation.get(FROM_START));
        boolean dryRun = invocation.get(DryRun.OPTION);
        if (!dryRun) {
            ProtectedClient.requireConfirmation(invocation.globals());
            LocalShell.outliveOwnFiles();
        }
        try (var cluster = new AdminCluster(clients, invocation.globals())) {
            var session = new RestartSession(invocation, request, cluster);
            if (dryRun) {
                session.dryRun();
            } else {
                session.run();
            }
        }
    }
}
