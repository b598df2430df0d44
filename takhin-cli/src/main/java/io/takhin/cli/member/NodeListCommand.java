package io.takhin.cli.member;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeList.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** {@code node list}. */
public record NodeListCommand(Clients clients) implements Command {

    private static final Table<Node> MEMBERS = new Table<Node>()
            .left("NODE", Node::id)
            .left("ROLE", NodeListCommand::role)
            .left("ALIVE", member -> member.alive() ? "yes" : "no")
            .right("LEADS", Node::leads)
            .right("LAG", member -> member.lag() < 0 ? "?" : String.valueOf(member.lag()))
            .right("STORED", member -> size(member.storedBytes()))
            .right("FREE", member -> size(Objects.requireNonNullElse(member.freeBytes(), -1L)))
            .right("COPYING", member -> member.copyingBytes() == null ? "-" : size(member.copyingBytes()))
            .left("DRAINED", member -> member.drained() ? "yes" : "no")
            .left("RAFT", Node::raft)
            .left("VERSION", member -> member.version().isEmpty() ? "?" : member.version())
            .wideRight("REPLICAS", Node::replicas)
            .wideLeft("ADMIN", Node::admin)
            .wideLeft("KAFKA", Node::kafka)
            .wideLeft("LISTENERS", member -> Values.pairs(member.listeners()))
            .wideLeft("RACK", member -> Objects.requireNonNullElse(member.rack(), ""))
            .wideRight("FEATURE LEVEL", Node::featureLevel)
            .wideRight("SILENT MS", Node::silentMs);

    private static final View<NodeList.Reply> VIEW = new View<>(
            NodeList.Reply::nodes, reply -> reply.nodes().stream().map(Node::id).toList(), NodeListCommand::layout);

    @Override
    public Description description() {
        return Description.of("node list", "list the nodes with role, lag and version")
                .details("LAG is the number of log entries a node is behind, over all Raft groups, STORED the size"
                        + " of its records, and COPYING that of the replicas that it is getting. A membership"
                        + " change in progress is shown below the table. -o name prints only the ids.")
                .details("A standby has replicas like a voter, but no vote in the metadata group, so that its rack does"
                        + " not hold the majority there.")
                .example("takhin node list", "ids, roles and lag")
                .example("takhin node list -o wide", "with addresses, racks and versions")
                .output(NodeList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, clients.call(invocation, AdminMethods.NODE_LIST, new NodeList.Request()));
    }

    private static List<Block> layout(NodeList.Reply reply, boolean wide) {
        var blocks = new ArrayList<Block>();
        blocks.add(MEMBERS.grid(reply.nodes(), wide));
        if (reply.change() != null) {
            blocks.add(new Block.Line(Progress.line(reply.change())));
        }
        return blocks;
    }

    private static String size(long bytes) {
        return bytes < 0 ? "?" : Text.bytes(bytes);
    }

    private static String role(Node member) {
        return Boolean.TRUE.equals(member.standby()) ? "standby" : Values.name(member.role());
    }
}
