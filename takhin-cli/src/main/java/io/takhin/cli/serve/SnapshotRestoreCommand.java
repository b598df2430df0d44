package io.takhin.cli.serve;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.snapshot.SnapshotFile;
import io.takhin.common.json.Doc;
import io.takhin.common.snapshot.SnapshotReader;
import io.takhin.daemon.app.DirectoryRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** {@code snapshot restore}: fills a directory in this process, without a daemon. */
public final class SnapshotRestoreCommand implements Command {

    private static final Argument<String> FILE =
            Argument.one("FILE", "the snapshot file, - for standard input", Completes.FILE, Values::text);
    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "verify the directory and the snapshot without changing anything");

    private static final View<Result> VIEW = View.line(
            Result::folder,
            result -> (result.dryRun() ? "would restore " : "restored ") + Text.decimalBytes(result.bytes()) + " of "
                    + result.topics() + " topics into " + result.folder());

    @Doc("The result for the directory.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The directory.") String folder,

            @Doc("The id of the new cluster; empty in a dry run.")
            String clusterId,

            @Doc("The number of topics.") int topics,
            @Doc("The size of the record batches in bytes.") long bytes) {}

    @Override
    public Description description() {
        return Description.of("snapshot restore", "create a new cluster from a snapshot file")
                .details("Fills an empty directory with the topics, records and offsets of a snapshot. The node is the"
                        + " only voter of a new cluster with its own id; \"takhin add-voter\" adds others. A"
                        + " directory that is not empty is refused, and a damaged snapshot leaves it empty. After an"
                        + " interruption, the same command continues.")
                .details("The new cluster is as closed as the saved one. If that enforced permissions, only root on the"
                        + " node has any until users and ACLs are restored with \"sudo takhin apply\".")
                .arguments(FILE)
                .options(NewNode.DATA_DIR, NewNode.ID, NewNode.RAFT, NewNode.CONFIG, DRY_RUN)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.BAD_DATA)
                .example(
                        "sudo -u takhin takhin snapshot restore backup.tks --id 1 --data-dir /var/lib/takhin"
                                + " --raft db1:7000",
                        "then start it with takhin serve")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var file = invocation.get(FILE);
        var directory = invocation.get(NewNode.DATA_DIR);
        DirectoryRestore.requireEmpty(directory, description().name());
        try (var in = SnapshotFile.open(file, invocation.console().in())) {
            var reader = new SnapshotReader(in);
            int topics = reader.header().topics().size();
            long total = file.equals("-") ? 0 : Files.size(Path.of(file));
            if (invocation.get(DRY_RUN)) {
                long bytes = NewNode.verify(invocation, reader, total);
                invocation.print(VIEW, new Result(true, directory.toString(), "", topics, bytes));
            } else {
                var restored = NewNode.restore(invocation, reader, Optional.empty(), total);
                invocation.print(
                        VIEW, new Result(false, directory.toString(), restored.clusterId(), topics, restored.bytes()));
            }
        }
    }
}
