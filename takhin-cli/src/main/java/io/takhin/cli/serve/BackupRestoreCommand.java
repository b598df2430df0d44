package io.takhin.cli.serve;

import io.takhin.cli.backup.BackupSource;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.json.Doc;
import io.takhin.daemon.app.DirectoryRestore;
import java.io.IOException;
import java.util.Optional;

/** {@code backup restore}: fills a directory in this process, without a daemon. */
public final class BackupRestoreCommand implements Command {

    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "verify the directory and the backup without changing anything");

    private static final View<Result> VIEW = View.line(
            Result::directory,
            result -> (result.dryRun() ? "would restore " : "restored ")
                    + Text.decimalBytes(result.bytes()) + " of " + Text.count(result.topics(), "topic") + " into "
                    + result.directory() + ", as of " + Text.time(result.timeMs()));

    @Doc("The result for the directory.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The directory.") String directory,

            @Doc("The id of the new cluster; empty in a dry run.")
            String clusterId,

            @Doc("The time of the state, in ms since the epoch.")
            long timeMs,

            @Doc("The number of topics.") int topics,
            @Doc("The size of the record batches in bytes.") long bytes) {}

    @Override
    public Description description() {
        return Description.of("backup restore", "create a new cluster from a continuous backup")
                .details("Fills an empty directory with the state of a cluster at a time: topics, records, offsets of"
                        + " consumer groups, configs, users with their passwords, ACLs and quotas. Transactions that"
                        + " were open are aborted. The node is the only voter of a new cluster with its own id;"
                        + " \"takhin add-voter\" adds others.")
                .details("A directory that is not empty is refused, and a damaged backup leaves it empty. After an"
                        + " interruption, the same command continues if it has the same --to.")
                .arguments(BackupSource.URL)
                .options(
                        BackupSource.TO,
                        NewNode.DATA_DIR,
                        NewNode.ID,
                        NewNode.RAFT,
                        NewNode.CONFIG,
                        BackupSource.CLUSTER,
                        BackupSource.KEY_FILE,
                        DRY_RUN)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.BAD_DATA)
                .example(
                        "sudo -u takhin takhin backup restore s3://backups/takhin --to 2026-12-21T14:00:00Z --id 1"
                                + " --data-dir /var/lib/takhin --raft db1:7000",
                        "then start it with takhin serve")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var directory = invocation.get(NewNode.DATA_DIR);
        DirectoryRestore.requireEmpty(directory, description().name());
        try (var source = BackupSource.open(invocation)) {
            var state = source.state(invocation);
            try (var input = BackupInput.open(source.backup(), state.metadata(), state.timeMs())) {
                int topics = input.header().topics().size();
                if (invocation.get(DRY_RUN)) {
                    long bytes = NewNode.verify(invocation, input, input.totalBytes());
                    invocation.print(VIEW, new Result(true, directory.toString(), "", state.timeMs(), topics, bytes));
                } else {
                    var restored =
                            NewNode.restore(invocation, input, Optional.of(state.metadata()), input.totalBytes());
                    invocation.print(
                            VIEW,
                            new Result(
                                    false,
                                    directory.toString(),
                                    restored.clusterId(),
                                    state.timeMs(),
                                    topics,
                                    restored.bytes()));
                }
            }
        }
    }
}
