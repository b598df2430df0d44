package io.takhin.cli.cluster;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Block.Field;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Health.Reason;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code health}. */
public record HealthCommand(Clients clients) implements Command {

    private static final Option<Optional<Integer>> MIN_TOLERANCE =
            Option.value("--min-tolerance", "N", "also fail if the cluster can't lose N nodes", Values::count);

    private static final Option<Boolean> STRICT = Option.flag("--strict", "also fail if there are warnings");

    private static final Option<Boolean> ACKNOWLEDGE = Option.flag(
            "--acknowledge",
            "acknowledge the log entries that the answering node has skipped, and its repaired replicas; ask whether"
                + " to delete its records without a topic, and after a recovery whether to resume deleting records");

    private static final Option<Boolean> DELETE_UNREADABLE = Option.flag(
            "--delete-unreadable",
            "the same, and delete the records of consumer groups and transactions that the node can't read; their"
                    + " earlier state, which is in use, is lost");

    private static final Table<Reason> REASONS =
            new Table<Reason>().left("REASON", Reason::code).sentence("MESSAGE", Reason::message);

    private static final Table<Reason> WARNINGS =
            new Table<Reason>().left("WARNING", Reason::code).sentence("MESSAGE", Reason::message);
    private static final Table<Reason> NEXT_STEPS =
            new Table<Reason>().left("PROBLEM", Reason::code).sentence("NEXT STEP", Reason::nextStep);

    private static final View<Health> VIEW =
            View.of(health -> health.reasons().stream().map(Reason::code).toList(), HealthCommand::layout);

    @Override
    public Description description() {
        return Description.of("health", "check the health of the cluster")
                .details("Exits 0 if the cluster is healthy and 10 if not; the output lists the reasons, each"
                        + " with a code for scripts. -o name prints only these codes.")
                .details("The node polls the other nodes first. Each node also probes itself every ten seconds, as a"
                        + " client at its advertised addresses; probe-failed names what a client can't do.")
                .details("Warnings, such as a replica that was repaired, change the exit code only with --strict."
                        + " docs/reference/problems.md lists all codes.")
                .options(MIN_TOLERANCE, STRICT, ACKNOWLEDGE, DELETE_UNREADABLE)
                .exits(ExitCode.REFUSED, ExitCode.CONDITION_FALSE)
                .example("takhin health --min-tolerance 1", "before a rolling restart: can one node be down?")
                .example("takhin health --strict -o json | jq -r '.reasons[].code'", "what is wrong, for scripts")
                .output(Health.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        boolean delete = invocation.get(DELETE_UNREADABLE);
        boolean acknowledge = delete || invocation.get(ACKNOWLEDGE);
        boolean changed = false;
        if (acknowledge) {
            var problems = clients.call(invocation, AdminMethods.HEALTH, new Health.Request())
                    .problems();
            if (problems.stream()
                    .anyMatch(reason -> reason.is(Problem.DELETION_PAUSED) || reason.is(Problem.COPIES_KEPT))) {
                invocation.confirm(
                        "Delete the topics and replicas that the recovery has discarded, and let retention and"
                                + " compaction run?");
            } else if (problems.stream().anyMatch(reason -> reason.is(Problem.ORPHANED_RECORDS))) {
                invocation.confirm("Delete the records on the answering node that belong to no topic?");
            }
            var request = new HealthAcknowledge.Request(delete ? true : null);
            var reply = clients.call(invocation, AdminMethods.HEALTH_ACKNOWLEDGE, request);
            changed = reply.entries() > 0;
        }
        var health = checked(
                clients.call(invocation, AdminMethods.HEALTH, new Health.Request()), invocation.get(MIN_TOLERANCE));
        if (invocation.get(STRICT)) {
            health = health.with(health.problems(), null);
        }
        invocation.print(VIEW, acknowledge ? health.acknowledged(changed) : health);
        if (!health.healthy()) {
            var codes = health.reasons().stream().map(Reason::code).distinct().collect(Collectors.joining(", "));
            throw TakhinException.of(
                    ErrorCode.CONDITION_FALSE, "the cluster is unhealthy" + (codes.isEmpty() ? "" : ": " + codes));
        }
    }

    /** Returns the health with an additional error if the cluster tolerates fewer voter failures than required. */
    private static Health checked(Health health, Optional<Integer> toleranceMin) {
        int wanted = toleranceMin.orElse(0);
        if (health.tolerance() >= wanted) {
            return health;
        }
        var reasons = new ArrayList<>(health.reasons());
        var message = "the cluster " + tolerated(health) + ", but --min-tolerance requires " + wanted;
        var limit = health.limit();
        reasons.add(
                limit == null ? Problem.LOW_TOLERANCE.reason(message) : limit.with(message + "; " + limit.message()));
        return health.with(reasons, health.warnings());
    }

    private static String tolerated(Health health) {
        return health.tolerance() == 0 ? "can't lose a node" : "can lose " + Text.count(health.tolerance(), "node");
    }

    private static List<Block> layout(Health health, boolean wide) {
        var blocks = new ArrayList<Block>();
        blocks.add(new Block.Fields(List.of(
                new Field("Healthy", health.healthy() ? "yes" : "no", health.healthy()),
                new Field("Ready", health.ready() ? "yes" : "no", health.ready()),
                new Field("Voters", health.alive() + " of " + health.voters() + " alive"),
                new Field("Tolerance", tolerated(health)),
                new Field("Feature level", String.valueOf(health.featureLevel())))));
        if (!health.reasons().isEmpty()) {
            blocks.add(REASONS.grid(health.reasons(), wide));
        }
        if (health.warnings() != null) {
            blocks.add(WARNINGS.grid(health.warnings(), wide));
        }
        var kinds = new LinkedHashMap<String, Reason>();
        health.problems().forEach(reason -> kinds.putIfAbsent(reason.code(), reason));
        if (!kinds.isEmpty()) {
            blocks.add(NEXT_STEPS.grid(List.copyOf(kinds.values()), wide));
        }
        if (wide) {
            blocks.add(ClusterUpgradeCommand.NODES.grid(health.nodes(), wide));
        }
        return blocks;
    }
}
