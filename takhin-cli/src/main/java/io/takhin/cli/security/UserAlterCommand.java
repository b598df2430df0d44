package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;

/** {@code user alter}. */
public record UserAlterCommand(Clients clients) implements Command {

    private enum Answer {
        YES,
        NO
    }

    private static final Option<Answer> SUPER = Option.required(
                    "--super", "yes|no", "whether the user has all permissions", Values.oneOf(Answer.class))
            .completing(new Completes.Words(Values.names(Answer.class)));

    private static final View<UserPut.Reply> VIEW = View.line(UserPut.Reply::name, UserAlterCommand::line);

    @Override
    public Description description() {
        return Description.of("user alter", "grant or revoke all permissions")
                .details("Takes effect at once, also for open connections. To change the password, use"
                        + " takhin user passwd.")
                .arguments(SecurityOptions.USER)
                .options(SUPER, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.NO_LEADER)
                .example("takhin user alter alice --super yes", "make alice a superuser")
                .output(UserPut.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var request = new UserPut.Request(
                invocation.get(SecurityOptions.USER),
                null,
                invocation.get(SUPER) == Answer.YES,
                UserPut.Before.EXISTING,
                invocation.get(DryRun.OPTION));
        invocation.print(VIEW, clients.call(invocation, SecurityMethods.USER_PUT, request));
    }

    private static String line(UserPut.Reply reply) {
        return reply.change() == Change.UNCHANGED
                ? "unchanged: already in the requested state"
                : DryRun.done(reply.dryRun(), "changed") + ": permissions of " + reply.name();
    }
}
