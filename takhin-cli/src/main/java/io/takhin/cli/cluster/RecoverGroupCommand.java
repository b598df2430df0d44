package io.takhin.cli.cluster;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterRecoverGroup;
import java.io.IOException;

/** {@code recover group}. */
public record RecoverGroupCommand(Clients clients) implements Command {

    private static final Argument<String> GROUP = Argument.one(
            "GROUP", "the data group, such as data-3, as named by takhin health", Completes.NOTHING, Values::text);

    private static final Option<Boolean> ALLOW_EMPTY =
            Option.flag("--allow-empty", "if no node has the records any more, let the partitions restart at offset 0");
    private static final View<ClusterRecoverGroup.Reply> VIEW =
            View.line(ClusterRecoverGroup.Reply::replacement, RecoverGroupCommand::line);

    @Override
    public Description description() {
        return Description.of("recover group", "recover partitions that permanently lost their majority")
                .details("For running clusters whose replicas are distributed: two lost nodes can be the majority of"
                        + " some partitions. They continue with what the most complete remaining node has. Records"
                        + " that were acknowledged in the last moments before the loss may be missing there. Start"
                        + " the lost nodes instead if their disks still exist.")
                .arguments(GROUP)
                .options(ALLOW_EMPTY, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin recover group data-3 --dry-run", "which node would it continue with?")
                .output(ClusterRecoverGroup.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        boolean dryRun = invocation.get(DryRun.OPTION);
        var group = invocation.get(GROUP);
        if (!dryRun) {
            invocation.confirm("Give up the lost nodes of " + group + "?");
        }
        invocation.print(
                VIEW,
                clients.call(
                        invocation,
                        AdminMethods.CLUSTER_RECOVER_GROUP,
                        new ClusterRecoverGroup.Request(group, dryRun, invocation.get(ALLOW_EMPTY) ? true : null)));
    }

    private static String line(ClusterRecoverGroup.Reply reply) {
        return Text.count(reply.partitions(), "partition") + " of " + reply.group()
                + (reply.dryRun() ? " would continue" : reply.partitions() == 1 ? " continues" : " continue")
                + (reply.node() == null ? " without records" : " with the data of node " + reply.node()) + " in "
                + reply.replacement();
    }
}
