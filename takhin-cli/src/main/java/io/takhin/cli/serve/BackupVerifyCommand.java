package io.takhin.cli.serve;

import io.takhin.cli.backup.BackupSource;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.backup.BackupCheck;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.Reports;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.Doc;
import io.takhin.daemon.app.restore.RestoreRehearsal;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** {@code backup verify}: reads restore points back, or rehearses the restore of one. */
public final class BackupVerifyCommand implements Command {

    private static final int PROBLEMS_LISTED = 1000;

    private static final Option<Boolean> RESTORE = Option.flag(
            "--restore", "rehearse the restore of one restore point in a temporary directory, and compare the result");

    private static final Table<Problem> TABLE = new Table<Problem>()
            .left("FROM", problem -> Text.time(problem.fromMs()))
            .left("TO", problem -> Text.time(problem.toMs()))
            .wideLeft("OBJECT", Problem::key)
            .sentence("PROBLEM", Problem::message);

    private static final View<Result> VIEW = new View<>(
            Result::problems,
            result -> result.problems().stream().map(Problem::key).toList(),
            (result, wide) -> List.of(
                    result.problems().isEmpty()
                            ? new Block.Line(verdict(result))
                            : TABLE.grid(result.problems(), wide)));

    @Doc("The result for a backup.")
    public record Result(
            @Doc("The cluster that was backed up.") String clusterId,

            @Doc("The number of restore points that can be restored completely.")
            int intact,

            @Doc("The number of those that can't.") int broken,

            @Doc("The time of the newest intact one, in ms since the epoch; 0 if there is none.")
            long newestIntactMs,

            @Doc("Whether a restore was rehearsed successfully.")
            boolean rehearsed,

            @Doc("The size of the records that were read, in bytes.")
            long bytes,

            @Doc("The first 1000 problems.") List<Problem> problems) {}

    @Doc("An object that is missing or damaged.")
    public record Problem(
            @Doc("Its key.") String key,

            @Doc("What is wrong, and which records are affected.")
            String message,

            @Doc("The time of the first restore point that needs it, in ms since the epoch.")
            long fromMs,

            @Doc("The time of the last one.") long toMs) {}

    @Override
    public Description description() {
        return Description.of("backup verify", "verify a backup, or rehearse its restore")
                .details("Reads all restore points, or the one that --to selects, with every object that their"
                        + " manifests name. Exits 12 if one of them can't be restored completely. If the store can be"
                        + " written, the damage is reported to the cluster, which stores the objects again.")
                .details("With --restore, the newest restore point or that of --to is restored without a cluster, into"
                        + " TMPDIR or /var/tmp, which needs space for it. The result is opened again, compared with the"
                        + " manifest and deleted. The success is recorded in the store; takhin backup status and a"
                        + " metric show its time.")
                .arguments(BackupSource.URL)
                .options(RESTORE, BackupSource.TO, BackupSource.CLUSTER, BackupSource.TIMELINE, BackupSource.KEY_FILE)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.BAD_DATA)
                .example("takhin backup verify s3://backups/takhin", "verify all restore points")
                .example("takhin backup verify s3://backups/takhin --restore", "rehearse a restore, e.g. once a week")
                .output(Result.class)
                .build();
    }

    private static String verdict(Result result) {
        var time = Text.time(result.newestIntactMs());
        return result.rehearsed()
                ? "restored and compared: the restore point of " + time + ", " + Text.decimalBytes(result.bytes())
                : "intact: " + Text.count(result.intact(), "restore point") + ", " + Text.decimalBytes(result.bytes())
                        + "; the newest is that of " + time;
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        try (var source = new BackupSource(invocation)) {
            var chosen = source.choose();
            var key = BackupSource.key(chosen, false);
            var points = invocation.get(RESTORE) || chosen.toMs().isPresent()
                    ? List.of(key)
                    : chosen.timeline().points();
            source.warnIfNotEncrypted(key);
            var bar = new ProgressBar(invocation);
            var checked = BackupCheck.run(chosen.reader(), points, bytes -> bar.atBytes("verified", bytes, 0));
            bar.clear();
            if (checked.intact().isEmpty() && checked.broken().isEmpty()) {
                throw TakhinException.of(
                        ErrorCode.NOT_FOUND,
                        "the restore point expired while it was being verified; verify a newer one");
            }
            boolean rehearses = invocation.get(RESTORE) && checked.broken().isEmpty();
            if (rehearses) {
                rehearse(invocation, chosen, BackupSource.read(chosen, key));
            }
            report(invocation, source, chosen, checked, rehearses);
            invocation.print(VIEW, result(chosen, checked, rehearses));
            if (!checked.broken().isEmpty()) {
                throw TakhinException.of(
                        ErrorCode.BAD_DATA,
                        checked.broken().size() + " of "
                                + Text.count(
                                        checked.broken().size()
                                                + (long) checked.intact().size(),
                                        "restore point")
                                + " can't be restored completely"
                                + (checked.intact().isEmpty()
                                        ? ""
                                        : "; the newest intact one is that of "
                                                + Text.time(checked.intact()
                                                        .getLast()
                                                        .timeMs())));
            }
        }
    }

    private static Result result(BackupSource.Chosen chosen, BackupCheck.Result checked, boolean rehearsed) {
        return new Result(
                chosen.reader().catalog().clusterId(),
                checked.intact().size(),
                checked.broken().size(),
                checked.intact().isEmpty() ? 0 : checked.intact().getLast().timeMs(),
                rehearsed,
                checked.bytes(),
                checked.problems().stream()
                        .limit(PROBLEMS_LISTED)
                        .map(found -> new Problem(
                                found.key(),
                                found.message(),
                                found.first().timeMs(),
                                found.last().timeMs()))
                        .toList());
    }

    private static void rehearse(Invocation invocation, BackupSource.Chosen chosen, RestorePoint point)
            throws IOException {
        var topics = point.metadata().topics();
        long total = point.recordBytes(topics);
        var parent = BackupSource.temporaryDirectory(invocation);
        // The temporary directory may share a disk with a node, which must not run out of space.
        long free = Files.getFileStore(parent).getUsableSpace();
        if (total > free - free / 10) {
            throw TakhinException.of(
                            ErrorCode.STORAGE,
                            "the restore needs " + Text.bytes(total) + ", but " + parent + " has " + Text.bytes(free)
                                    + " free")
                    .withHint("name another directory in TMPDIR");
        }
        var directory = Files.createTempDirectory(parent, "takhin-rehearsal");
        var bar = new ProgressBar(invocation);
        try (var input = new BackupInput(chosen.reader(), point, topics, false)) {
            RestoreRehearsal.run(directory, input, bytes -> bar.atBytes("restored", bytes, total));
        } finally {
            bar.clear();
            DurableFiles.deleteTree(directory);
        }
    }

    /** Reports damage or a rehearsal to the cluster that writes a continuous backup, through the store. */
    private static void report(
            Invocation invocation,
            BackupSource source,
            BackupSource.Chosen chosen,
            BackupCheck.Result checked,
            boolean rehearsed) {
        var newest = chosen.timeline().manifests().getLast();
        var verified = rehearsed ? checked.intact() : checked.broken();
        if (verified.isEmpty()
                || !verified.getLast().copy().equals(newest.copy())
                || !chosen.reader().catalog().isContinuous(newest.writer())) {
            return;
        }
        var store = chosen.reader().open(newest.copy());
        long nowMs = invocation.console().clock().millis();
        try {
            if (rehearsed) {
                Reports.putRehearsal(store, nowMs);
            } else {
                Reports.putDamage(
                        store,
                        checked.problems().stream()
                                .map(BackupCheck.Problem::key)
                                .toList());
            }
        } catch (IOException e) {
            source.warn("the result is not reported to the cluster, because the backup's location can't be written: "
                    + FileErrors.reason(e));
        }
    }
}
