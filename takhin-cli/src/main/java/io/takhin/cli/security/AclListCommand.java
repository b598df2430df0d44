package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.SecurityMethods;
import java.io.IOException;

/** {@code acl list}. */
public record AclListCommand(Clients clients) implements Command {

    @Override
    public Description description() {
        return Description.of("acl list", "list the access control list")
                .details("A name that ends with ... stands for all names with that prefix.")
                .exits(ExitCode.NO_LEADER)
                .example("takhin acl list", "as a table")
                .output(AclList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(AclViews.LIST, clients.call(invocation, SecurityMethods.ACL_LIST, new AclList.Request()));
    }
}
