package io.takhin.cli.backup;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupCheck.Problem;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** {@code backup verify}: reads a backup back. */
public final class BackupVerifyCommand implements Command {

    private static final Table<Problem> TABLE =
            new Table<Problem>().left("OBJECT", Problem::key).sentence("PROBLEM", Problem::message);

    private static final View<Result> VIEW = new View<>(
            Result::problems,
            result -> result.problems().stream().map(Problem::key).toList(),
            (result, wide) -> List.of(
                    result.problems().isEmpty()
                            ? new Block.Line("intact: " + Text.count(result.objects(), "object") + ", "
                                    + Text.decimalBytes(result.bytes()))
                            : TABLE.grid(result.problems(), wide)));

    @Doc("The result for a backup.")
    public record Result(
            @Doc("The cluster that was backed up.") String clusterId,
            @Doc("The number of objects that were read.") long objects,
            @Doc("Their size in bytes.") long bytes,
            @Doc("The first 1000 problems.") List<Problem> problems) {}

    @Override
    public Description description() {
        return Description.of("backup verify", "read a continuous backup and verify it")
                .details("Reads all objects, or those that a restore to a time needs, and verifies their checksums and"
                        + " that no records are missing. Exits 12 if anything is damaged.")
                .arguments(BackupSource.URL)
                .options(BackupSource.TO, BackupSource.CLUSTER, BackupSource.KEY_FILE)
                .exits(ExitCode.NOT_FOUND, ExitCode.BAD_DATA)
                .example("takhin backup verify s3://backups/takhin", "verify everything")
                .example("takhin backup verify s3://backups/takhin --to -5m", "verify what a restore needs")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        try (var source = BackupSource.open(invocation)) {
            var backup = source.backup();
            var total = new AtomicLong();
            var time = invocation
                    .get(BackupSource.TO)
                    .map(to -> to.apply(invocation.console().clock()));
            if (time.isEmpty()) {
                backup.partitions(
                        Optional.empty(),
                        (_, stored) -> stored.histories().values().stream()
                                .flatMap(history -> history.values().stream())
                                .forEach(object -> total.addAndGet(object.bytes())));
            }
            var bar = new ProgressBar(invocation);
            var checked = BackupCheck.run(backup, time, bytes -> bar.atBytes("verified", bytes, total.get()));
            bar.clear();
            invocation.print(
                    VIEW, new Result(backup.clusterId(), checked.objects(), checked.bytes(), checked.listed()));
            if (checked.problems() > 0) {
                throw TakhinException.of(
                        ErrorCode.BAD_DATA, Text.count(checked.problems(), "problem") + " in the backup");
            }
        }
    }
}
