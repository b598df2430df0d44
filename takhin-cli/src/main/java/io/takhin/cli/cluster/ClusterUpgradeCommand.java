package io.takhin.cli.cluster;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.NodeRelease;
import java.io.IOException;
import java.util.List;

/** {@code cluster upgrade}. */
public record ClusterUpgradeCommand(Clients clients) implements Command {

    static final Table<NodeRelease> NODES = new Table<NodeRelease>()
            .left("NODE", NodeRelease::id)
            .left("VERSION", NodeRelease::version)
            .right("FEATURE LEVEL", NodeRelease::featureLevel);

    private static final View<ClusterUpgrade.Reply> VIEW =
            View.of(reply -> List.of(String.valueOf(reply.featureLevel())), ClusterUpgradeCommand::layout);

    @Override
    public Description description() {
        return Description.of("cluster upgrade", "raise the feature level once all nodes are upgraded")
                .details("New features that all nodes must agree on work from then on, and no node can return to the"
                        + " release before. Refused while a node does not support the new level or is unreachable;"
                        + " --dry-run shows which. -o name prints the feature level.")
                .options(DryRun.OPTION)
                .exits(ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin cluster upgrade --dry-run", "do all nodes support the new level?")
                .example("takhin cluster upgrade", "finish an upgrade")
                .output(ClusterUpgrade.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var request = new ClusterUpgrade.Request(invocation.get(DryRun.OPTION));
        invocation.print(VIEW, clients.call(invocation, AdminMethods.CLUSTER_UPGRADE, request));
    }

    private static List<Block> layout(ClusterUpgrade.Reply reply, boolean wide) {
        var line = reply.before() == reply.featureLevel()
                ? "unchanged: the cluster is at feature level " + reply.featureLevel()
                : (reply.dryRun() ? "would raise" : "raised") + " the feature level from " + reply.before() + " to "
                        + reply.featureLevel();
        return List.of(new Block.Line(line), NODES.grid(reply.nodes(), wide));
    }
}
