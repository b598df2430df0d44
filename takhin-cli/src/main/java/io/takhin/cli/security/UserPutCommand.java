package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.View;
import io.takhin.cli.terminal.TerminalLease;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code user create} and {@code user passwd}. */
public record UserPutCommand(Clients clients, Supplier<TerminalLease> terminals, boolean creates) implements Command {

    private static final Option<Boolean> SUPER = Option.flag("--super", "give the user all permissions");

    private static final Option<Boolean> KEEP_TOKENS =
            Option.flag("--keep-tokens", "keep the user's logins and tokens valid");

    private static final View<UserPut.Reply> VIEW = View.line(UserPut.Reply::name, UserPutCommand::line);

    @Override
    public Description description() {
        return creates
                ? Description.of("user create", "create a user")
                        .details("Asks for the password unless --password-file is given. The cluster does not store"
                                + " passwords, only keys that verify them. Creating the same user again with the same"
                                + " password changes nothing.")
                        .arguments(SecurityOptions.USER)
                        .options(SUPER, Secrets.PASSWORD_FILE, DryRun.OPTION)
                        .exits(ExitCode.CONFLICT, ExitCode.NO_LEADER)
                        .example("takhin user create alice", "asks for a password")
                        .example("takhin user create ops --super", "a user with all permissions")
                        .example("pwgen 20 1 | takhin user create app --password-file -", "in a script")
                        .output(UserPut.Reply.class)
                        .build()
                : Description.of("user passwd", "change a user's password")
                        .details("Closes the connections of Kafka clients that logged in with the old password, and"
                                + " revokes the user's logins and tokens. Users need the current password to"
                                + " change their own. To replace a lost one, run the command with sudo on a node.")
                        .arguments(SecurityOptions.USER)
                        .options(Secrets.PASSWORD_FILE, Secrets.CURRENT_PASSWORD_FILE, KEEP_TOKENS, DryRun.OPTION)
                        .exits(ExitCode.NOT_FOUND, ExitCode.NO_LEADER)
                        .example("takhin user passwd alice", "asks for the new password")
                        .output(UserPut.Reply.class)
                        .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        invocation.print(VIEW, creates ? create(invocation) : change(invocation));
    }

    private UserPut.Reply create(Invocation invocation) throws IOException, InterruptedException {
        var name = invocation.get(SecurityOptions.USER);
        if (name.regionMatches(true, 0, Acl.USER, 0, Acl.USER.length())) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "\"" + name + "\" is a principal: give the name without " + Acl.USER);
        }
        var request = new UserPut.Request(
                name,
                Secrets.password(invocation, terminals, true),
                invocation.get(SUPER),
                UserPut.Before.MISSING,
                invocation.get(DryRun.OPTION));
        return clients.call(invocation, SecurityMethods.USER_PUT, request);
    }

    private UserPut.Reply change(Invocation invocation) throws IOException, InterruptedException {
        var current = Secrets.currentPassword(invocation);
        var password = Secrets.password(invocation, terminals, true);
        try {
            return change(invocation, password, current.orElse(null));
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.REFUSED
                    || current.isPresent()
                    || !invocation.console().canAsk()) {
                throw e;
            }
            return change(invocation, password, Secrets.askCurrentPassword(terminals));
        }
    }

    private UserPut.Reply change(Invocation invocation, String password, @Nullable String current) {
        var request = new UserPut.Request(
                invocation.get(SecurityOptions.USER),
                password,
                null,
                UserPut.Before.EXISTING,
                invocation.get(DryRun.OPTION),
                current,
                invocation.get(KEEP_TOKENS) ? true : null);
        return clients.call(invocation, SecurityMethods.USER_PUT, request);
    }

    private static String line(UserPut.Reply reply) {
        return switch (reply.change()) {
            case CREATED -> DryRun.done(reply.dryRun(), "created") + ": user " + reply.name();
            case CHANGED, DELETED -> DryRun.done(reply.dryRun(), "changed") + ": password of " + reply.name();
            case UNCHANGED -> "unchanged: user " + reply.name() + " already has this password";
        };
    }
}
