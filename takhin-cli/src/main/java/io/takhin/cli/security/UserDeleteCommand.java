package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserDelete;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;

/** {@code user delete}. */
public record UserDeleteCommand(Clients clients) implements Command {

    private static final Option<Boolean> IF_EXISTS = Option.flag("--if-exists", "succeed if the user does not exist");

    private static final View<UserDelete.Reply> VIEW = View.line(UserDelete.Reply::name, UserDeleteCommand::line);

    @Override
    public Description description() {
        return Description.of("user delete", "delete a user and close its connections")
                .details("Asks for confirmation unless --yes is given. The user's ACLs are kept: see takhin acl list.")
                .arguments(SecurityOptions.USER)
                .options(IF_EXISTS, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin user delete alice", "asks for confirmation")
                .output(UserDelete.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var user = invocation.get(SecurityOptions.USER);
        boolean dryRun = invocation.get(DryRun.OPTION);
        if (!dryRun) {
            invocation.confirm("Delete user " + user + " and close its connections?");
        }
        var request = new UserDelete.Request(user, invocation.get(IF_EXISTS), dryRun);
        invocation.print(VIEW, clients.call(invocation, SecurityMethods.USER_DELETE, request));
    }

    private static String line(UserDelete.Reply reply) {
        return reply.change() == Change.DELETED
                ? DryRun.done(reply.dryRun(), "deleted") + ": user " + reply.name()
                : "unchanged: user " + reply.name() + " does not exist";
    }
}
