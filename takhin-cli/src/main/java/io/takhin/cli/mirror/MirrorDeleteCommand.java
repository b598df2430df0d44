package io.takhin.cli.mirror;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Deletion;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.Text;
import io.takhin.common.admin.mirror.MirrorDelete;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorReply;
import io.takhin.common.admin.mirror.MirrorStatus;
import java.io.IOException;
import java.util.List;

/** {@code mirror delete}. */
public record MirrorDeleteCommand(Clients clients) implements Command {

    private static final Option<Boolean> DELETE_TOPICS = Option.flag(
            "--delete-topics",
            "also delete its topics here that are not promoted, and the offsets of consumer groups in them");

    @Override
    public Description description() {
        return Description.of("mirror delete", "delete a mirror and its credentials")
                .details("Refused while it has topics that are not promoted, unless they are deleted too; that asks for"
                        + " confirmation unless --yes is given. The source is not changed.")
                .arguments(MirrorOptions.MIRROR)
                .options(DELETE_TOPICS, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin mirror delete old", "after all its topics were promoted")
                .output(MirrorReply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var name = invocation.get(MirrorOptions.MIRROR);
        if (invocation.get(DELETE_TOPICS) && !invocation.get(DryRun.OPTION)) {
            var shown = topics(invocation);
            invocation.confirm("Delete mirror " + name + " and " + Text.count(shown.size(), "topic")
                    + ", with the offsets of consumer groups? This can't be undone.");
            if (!invocation.globals().yes()) {
                Deletion.requireShown(shown, topics(invocation));
            }
        }
        invocation.print(
                MirrorOptions.CHANGED,
                clients.call(
                        invocation,
                        MirrorMethods.DELETE,
                        new MirrorDelete.Request(name, invocation.get(DELETE_TOPICS), invocation.get(DryRun.OPTION))));
    }

    private List<String> topics(Invocation invocation) {
        return MirrorOptions.status(clients, invocation).topics().stream()
                .map(MirrorStatus.Topic::name)
                .toList();
    }
}
