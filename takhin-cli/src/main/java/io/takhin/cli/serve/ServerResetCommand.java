package io.takhin.cli.serve;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.View;
import io.takhin.common.json.Doc;
import io.takhin.daemon.app.DirectoryReset;
import java.io.IOException;
import java.nio.file.Path;

/** {@code server reset}: deletes a node's data in this process, without a daemon. */
public final class ServerResetCommand implements Command {

    private static final Option<Path> DATA_DIR =
            Option.required("--data-dir", "DIRECTORY", "the data directory of the node", Path::of);
    private static final Option<Boolean> FORCE =
            Option.flag("--force", "also if the node was not removed from its cluster");

    private static final View<Result> VIEW = View.line(
            Result::directory,
            result -> (result.changed() ? result.dryRun() ? "would empty " : "emptied " : "unchanged: empty already: ")
                    + result.directory());

    @Doc("The result for the directory.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("Whether there was anything to delete.") boolean changed,
            @Doc("The directory.") String directory) {}

    @Override
    public Description description() {
        return Description.of("server reset", "delete the data of a removed node")
                .details("Deletes the node's data so that it can be added to a cluster again as a new node. Refuses"
                        + " a directory in use by a process, and one whose node was not removed from its cluster"
                        + " unless --force is given. Then another node of the cluster must run that has all of its"
                        + " records.")
                .options(DATA_DIR, FORCE, DryRun.OFFLINE)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED)
                .example("takhin server reset --data-dir /var/lib/takhin", "after takhin remove-server")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var directory = invocation.get(DATA_DIR);
        boolean force = invocation.get(FORCE);
        boolean changed = DirectoryReset.reset(directory, force, true);
        if (changed && !invocation.get(DryRun.OFFLINE)) {
            invocation.confirm("Delete the data of the node in " + directory + "? This can't be undone.");
            changed = DirectoryReset.reset(directory, force, false);
        }
        invocation.print(VIEW, new Result(invocation.get(DryRun.OFFLINE), changed, directory.toString()));
    }
}
