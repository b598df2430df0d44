package io.takhin.cli.group;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Deletion;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Failures;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.group.ConsumerGroupDelete.Deleted;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** {@code group delete}. */
public record ConsumerGroupDeleteCommand(Clients clients) implements Command {

    private static final Argument<List<String>> GROUPS =
            Argument.many("GROUP", "the groups' names", 1, Completes.GROUP, Values::text);
    private static final Option<Boolean> IF_EXISTS = Option.flag("--if-exists", "ignore groups that do not exist");

    private static final View<ConsumerGroupDelete.Reply> VIEW = new View<>(
            ConsumerGroupDelete.Reply::groups, ConsumerGroupDeleteCommand::deleted, ConsumerGroupDeleteCommand::layout);

    @Override
    public Description description() {
        return Description.of("group delete", "delete consumer groups or share groups, and their offsets")
                .details("Asks for confirmation unless --yes is given. Refuses a group that has members. If its"
                        + " consumers return, they start where their auto.offset.reset says.")
                .arguments(GROUPS)
                .options(IF_EXISTS, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin group delete billing", "asks for confirmation")
                .example("takhin group delete billing test --if-exists --yes", "in a script")
                .output(ConsumerGroupDelete.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        new Deletion<>(
                        dryRun -> call(invocation, dryRun),
                        plan -> {
                            Deletion.requireShown(deleted(plan), deleted(call(invocation, true)));
                            return call(invocation, false);
                        },
                        reply -> reply.groups().stream().map(Deleted::error).toList(),
                        ConsumerGroupDeleteCommand::question,
                        VIEW,
                        "group")
                .run(invocation, invocation.get(DryRun.OPTION));
    }

    private static Optional<String> question(ConsumerGroupDelete.Reply plan) {
        var names = deleted(plan);
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("Delete group" + (names.size() == 1 ? " " : "s ") + String.join(", ", names)
                        + " and the offsets");
    }

    private ConsumerGroupDelete.Reply call(Invocation invocation, boolean dryRun) {
        var request = new ConsumerGroupDelete.Request(invocation.get(GROUPS), invocation.get(IF_EXISTS), dryRun);
        return clients.call(invocation, AdminMethods.GROUP_DELETE, request);
    }

    private static List<String> deleted(ConsumerGroupDelete.Reply reply) {
        return reply.groups().stream()
                .filter(group -> group.change() == Change.DELETED)
                .map(Deleted::name)
                .toList();
    }

    private static List<Block> layout(ConsumerGroupDelete.Reply reply, boolean wide) {
        return reply.groups().stream()
                .map(group -> line(group, reply.dryRun()))
                .<Block>map(Block.Line::new)
                .toList();
    }

    private static String line(Deleted group, boolean dryRun) {
        if (group.error() != null) {
            return Failures.line("group " + group.name(), group.error());
        }
        return group.change() == Change.DELETED
                ? DryRun.verb(dryRun, "deleted", "delete") + " group " + group.name()
                : "unchanged: group " + group.name() + " does not exist";
    }
}
