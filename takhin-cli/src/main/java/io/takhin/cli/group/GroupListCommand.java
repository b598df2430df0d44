package io.takhin.cli.group;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.GroupList;
import io.takhin.common.admin.group.GroupSummary;
import java.io.IOException;

/** {@code group list}. */
public final class GroupListCommand implements Command {

    private static final Table<GroupSummary> TABLE = new Table<GroupSummary>()
            .left("NAME", GroupSummary::name)
            .left("STATE", GroupSummary::state)
            .left("PROTOCOL", GroupSummary::protocol)
            .wideLeft("COORDINATOR", GroupSummary::coordinator);

    private static final View<GroupList.Reply> VIEW = View.table(GroupList.Reply::groups, GroupSummary::name, TABLE);

    private final Clients clients;

    /** Creates the command for clusters reached through {@code clients}. */
    public GroupListCommand(Clients clients) {
        this.clients = clients;
    }

    @Override
    public Description description() {
        return Description.of("group list", "list consumer groups by name")
                .details("A group is Stable while it has members, and Empty when it has only committed offsets.")
                .exits(ExitCode.NO_LEADER)
                .example("takhin group list", "all consumer groups")
                .example(
                        "takhin group list -o json | jq -r '.groups[] | select(.state == \"Empty\").name'",
                        "groups without members")
                .output(GroupList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, clients.call(invocation, AdminMethods.GROUP_LIST, new GroupList.Request()));
    }
}
