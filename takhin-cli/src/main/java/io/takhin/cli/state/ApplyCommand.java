package io.takhin.cli.state;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Failures;
import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.common.admin.Consequence;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code apply}. */
public record ApplyCommand(Clients clients) implements Command {

    private static final Option<String> FILE = Option.required(
            "-f, --file", "FILE", "the desired state, in YAML or JSON; - for standard input", Values::text);
    private static final Option<Boolean> PRUNE = Option.flag(
            "--prune",
            "delete topics, subjects, users, ACLs and quotas and reset configs and superusers that are not in the"
                    + " file");
    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "print the plan and let the cluster check it without changing anything");

    @Override
    public Description description() {
        return Description.of("apply", "change the cluster to the state in a file")
                .details("Creates missing topics, schemas, users, ACLs and quotas, adds partitions, and sets configs,"
                        + " passwords and permissions. Applying a file again changes nothing. \"takhin export\""
                        + " writes such a file, and the output of \"takhin topic list -o yaml\" is one as well:")
                .details("defaults: {retention.ms: 3d}")
                .details("topics: [{name: orders, partitions: 12, configs: {retention.ms: 1d}}]")
                .details("subjects: [{name: orders-value, schemaFile: order.avsc, compatibility: full}]")
                .details("users: [{name: shop, passwordFile: shop.password}]")
                .details("acls: [{principal: \"User:shop\", operation: write, name: orders}]")
                .details("quotas: [{user: shop, limits: {producer_byte_rate: 1048576}}]")
                .details("Passwords are never in the file: passwordFile names a file, relative to this one, and"
                        + " passwordVariable an environment variable.")
                .details("The cluster checks all changes before the first one is made. What can't be changed, such as"
                        + " fewer partitions, is a conflict: exit 4, nothing is changed. Whatever is not in the"
                        + " file is listed but kept, unless --prune is given, which asks for confirmation, as"
                        + " does a config that deletes stored records. A file without defaults, topics, subjects,"
                        + " users, acls or quotas does not change any of them.")
                .options(FILE, PRUNE, DRY_RUN)
                .exits(ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin export > cluster.yaml", "save the current state")
                .example("takhin apply -f cluster.yaml --dry-run", "show what would change")
                .output(ApplyResult.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var wanted = StateFile.read(invocation.get(FILE), invocation.console().in());
        try (var client = clients.open(invocation.globals())) {
            var plan = plan(invocation, client, wanted);
            var steps = plan.steps();
            steps.forEach(step -> step.run().accept(true));
            var changes =
                    steps.stream().flatMap(step -> step.changes().stream()).toList();
            if (invocation.get(DRY_RUN)) {
                invocation.print(ApplyResult.VIEW, plan.result(true, changes));
                return;
            }
            confirmLosses(invocation, changes, plan, steps);
            run(invocation, steps, plan);
        }
    }

    private static Plan plan(Invocation invocation, AdminClient client, ClusterState wanted) throws IOException {
        if (invocation.get(PRUNE) && Boolean.TRUE.equals(wanted.incomplete())) {
            throw TakhinException.of(
                            ErrorCode.USAGE,
                            "the file is marked as incomplete, and --prune would delete the topics that it lacks")
                    .withHint("create the file again with a login that may describe all topics");
        }
        var plan = new Plan(invocation.get(PRUNE));
        var timeout = invocation.globals().timeoutOrDefault();
        // Schemas come first, so that a topic never demands one that is not registered yet.
        if (wanted.subjects() != null || wanted.compatibility() != null) {
            new SubjectPlanner(client, timeout, StateFile.directory(invocation.get(FILE)), plan).plan(wanted);
        }
        var topics = new TopicPlanner(client, timeout, plan, invocation::warn);
        if (wanted.topics() != null) {
            topics.plan(wanted.topics(), wanted.defaults() != null);
        }
        // Topics get their own configs first, so that a shorter default retention never applies to them.
        if (wanted.defaults() != null) {
            topics.planDefaults(wanted.defaults());
        }
        if (wanted.users() != null) {
            var directory = StateFile.directory(invocation.get(FILE));
            new UserPlanner(client, timeout, directory, invocation.console().env(), plan).plan(wanted.users());
        }
        if (wanted.quotas() != null) {
            new QuotaPlanner(client, timeout, plan).plan(wanted.quotas());
        }
        if (wanted.acls() != null) {
            new AclPlanner(client, timeout, plan, invocation::warn).plan(wanted.acls());
        }
        return plan;
    }

    private static void confirmLosses(Invocation invocation, List<Change> changes, Plan plan, List<Plan.Step> steps)
            throws InterruptedException {
        var resources = changes.stream()
                .filter(change -> change.action() == Action.DELETE)
                .map(Change::text);
        var deleted = Stream.concat(resources, plan.resets().stream()).collect(Collectors.joining(", "));
        if (deleted.isEmpty() && !Consequence.anyLoss(plan.consequences())) {
            invocation.warnOf(plan.consequences());
            return;
        }
        var question = deleted.isEmpty()
                ? "Apply the file?"
                : "Delete what is not in the file: " + deleted + "? This can't be undone.";
        invocation.confirmLoss(question, plan.consequences(), () -> {
            plan.forgetConsequences();
            steps.forEach(step -> step.run().accept(true));
            return plan.consequences();
        });
    }

    private static void run(Invocation invocation, List<Plan.Step> steps, Plan plan) throws IOException {
        var done = new ArrayList<Change>();
        try {
            for (var step : steps) {
                step.run().accept(false);
                done.addAll(step.changes());
            }
        } catch (TakhinException e) {
            if (done.isEmpty()) {
                throw e;
            }
            invocation.print(ApplyResult.VIEW, plan.result(false, done));
            int total = steps.stream().mapToInt(step -> step.changes().size()).sum();
            throw Failures.afterChanges(done.size(), total, e);
        }
        invocation.print(ApplyResult.VIEW, plan.result(false, done));
    }
}
