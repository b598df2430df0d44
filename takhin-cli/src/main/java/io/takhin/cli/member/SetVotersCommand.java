package io.takhin.cli.member;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Deletion;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeSetVoters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** {@code set-voters}. */
public record SetVotersCommand(Clients clients) implements Command {

    private static final Argument<List<String>> IDS = Argument.one(
            "ID,ID,...",
            "all voters; write a node that is not a member yet as ID@HOST:PORT",
            Completes.NODES,
            SetVotersCommand::ids);

    private static List<String> ids(String word) {
        var ids = new ArrayList<String>();
        for (var part : List.of(word.split(",", -1))) {
            int at = part.indexOf('@');
            ids.add(
                    at < 0
                            ? Values.nodeId(part)
                            : Values.nodeId(part.substring(0, at)) + "@" + Values.endpoint(part.substring(at + 1)));
        }
        return List.copyOf(ids);
    }

    @Override
    public Description description() {
        return Description.of("set-voters", "change the set of voters")
                .details("Takes single safe steps and prints them: missing nodes are added one at a time, then the"
                        + " others are emptied and removed. The cluster stores its progress, so a new leader continues."
                        + " After the deadline (--timeout), run the same command again for the steps that are left.")
                .arguments(IDS)
                .options(DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin set-voters 1,2,4@db4:7000 --dry-run", "list the steps")
                .example("takhin set-voters 1,2,4@db4:7000 --timeout 10m", "replace node 3 with node 4")
                .output(MembershipReply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        boolean dryRun = invocation.get(DryRun.OPTION);
        if (!dryRun && !invocation.globals().yes()) {
            var plan = plan(invocation);
            plan.steps().forEach(invocation::note);
            if (plan.changed()) {
                invocation.confirm("Take these steps?");
                Deletion.requireShown(plan.steps(), plan(invocation).steps());
            }
        }
        var request = new NodeSetVoters.Request(invocation.get(IDS), dryRun);
        var condition =
                ": new nodes must answer, and replicas must have left the nodes that are removed; see: takhin node"
                        + " list";
        invocation.print(
                ChangeView.VIEW, Progress.call(clients, invocation, AdminMethods.NODE_SET_VOTERS, request, condition));
    }

    private MembershipReply plan(Invocation invocation) {
        return clients.call(
                invocation, AdminMethods.NODE_SET_VOTERS, new NodeSetVoters.Request(invocation.get(IDS), true));
    }
}
