package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserList;
import java.io.IOException;

/** {@code user list}. */
public record UserListCommand(Clients clients) implements Command {

    private static final Table<UserList.User> TABLE = new Table<UserList.User>()
            .left("NAME", UserList.User::name)
            .left("SUPERUSER", user -> user.superuser() ? "yes" : "no")
            .wideLeft("MECHANISMS", user -> String.join(",", user.mechanisms()));

    private static final View<UserList.Reply> VIEW = View.table(UserList.Reply::users, UserList.User::name, TABLE);

    @Override
    public Description description() {
        return Description.of("user list", "list the cluster's users by name")
                .exits(ExitCode.NO_LEADER)
                .example("takhin user list", "all users")
                .output(UserList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, clients.call(invocation, SecurityMethods.USER_LIST, new UserList.Request()));
    }
}
