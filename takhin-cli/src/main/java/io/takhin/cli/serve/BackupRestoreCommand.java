package io.takhin.cli.serve;

import io.takhin.cli.backup.BackupSource;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.json.Doc;
import io.takhin.daemon.app.restore.DirectoryRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code backup restore}: fills a directory in this process, without a daemon. */
public final class BackupRestoreCommand implements Command {

    private static final Option<Path> DATA_DIR =
            Option.required("--data-dir", "DIRECTORY", "the new node's data directory, empty or missing", Path::of);
    private static final Option<Integer> ID = Option.required("--id", "N", "the new node's id", Values::count);
    private static final Option<Optional<Path>> CONFIG = Option.value(
            "--config", "FILE", "the new node's configuration file, for raft.dataGroups and raft.dir", Path::of);
    private static final Option<String> RAFT = Option.required(
            "--raft", "HOST:PORT", "the new node's Raft address, where other nodes will connect", Values::endpoint);
    private static final Option<Boolean> DRY_RUN =
            Option.flag("--dry-run", "verify the directory and the backup without changing anything");

    private static final int TOPICS_NAMED = 5;

    /** The time that it may take to start the restored node and look at its topics. */
    private static final Duration RETENTION_WARNING_MARGIN = Duration.ofMinutes(15);

    private static final View<Result> VIEW = View.line(
            Result::directory,
            result -> (result.dryRun() ? "would restore " : "restored ")
                    + Text.decimalBytes(result.bytes()) + " of " + Text.count(result.topics(), "topic") + " into "
                    + result.directory() + ", as of " + Text.time(result.timeMs())
                    + (result.missing().isEmpty() ? "" : ", INCOMPLETE"));

    @Doc("The result for the directory.")
    public record Result(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The directory.") String directory,

            @Doc("The id of the new cluster; empty in a dry run.")
            String clusterId,

            @Doc("The time of the restore point, in ms since the epoch.")
            long timeMs,

            @Doc("The number of topics.") int topics,
            @Doc("The size of the record batches in bytes.") long bytes,

            @Doc("What --allow-incomplete has left out; empty if the restore is complete.")
            List<String> missing)
            implements ChangeReport.Always {}

    @Override
    public Description description() {
        return Description.of("backup restore", "create a new cluster from a restore point")
                .details(
                        "Fills an empty directory with the newest restore point, or with that of --to for point-in-time"
                                + " recovery: topics, records,"
                                + " offsets of consumer groups, configs, users with their passwords, ACLs and quotas."
                                + " Transactions that were not decided are aborted. The node is the only voter of a new"
                                + " cluster with its own id; \"takhin add-voter\" adds others.")
                .details("If anything is missing or damaged, the command names it, exits 12 and leaves the directory"
                        + " empty, unless --allow-incomplete is given. A directory that is not empty is refused. After"
                        + " an interruption, the same command continues if it selects the same restore point.")
                .arguments(BackupSource.URL)
                .options(
                        BackupSource.TO,
                        DATA_DIR,
                        ID,
                        RAFT,
                        CONFIG,
                        BackupSource.CLUSTER,
                        BackupSource.TIMELINE,
                        BackupSource.KEY_FILE,
                        BackupSource.ALLOW_INCOMPLETE,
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
        var directory = invocation.get(DATA_DIR);
        DirectoryRestore.requireEmpty(directory);
        var node = DirectoryRestore.Node.of(
                invocation.get(ID),
                invocation.get(RAFT),
                invocation.get(CONFIG),
                invocation.console().env());
        try (var source = new BackupSource(invocation)) {
            var chosen = source.choose();
            var point =
                    BackupSource.read(chosen, BackupSource.key(chosen, invocation.get(BackupSource.ALLOW_INCOMPLETE)));
            var topics = point.metadata().topics();
            long total = point.recordBytes(topics);
            boolean dryRun = invocation.get(DRY_RUN);
            var bar = new ProgressBar(invocation);
            try (var input = source.input(chosen, point, topics, Optional.empty())) {
                var restored = dryRun
                        ? DirectoryRestore.dryRun(node, input, bytes -> bar.atBytes("verified", bytes, total))
                        : DirectoryRestore.restore(
                                directory, node, input, bytes -> bar.atBytes("restored", bytes, total));
                bar.clear();
                warnOfRetention(source, input, invocation.console().clock().millis());
                invocation.print(
                        VIEW,
                        new Result(
                                dryRun,
                                directory.toString(),
                                restored.clusterId(),
                                point.key().timeMs(),
                                point.metadata().topicCount(),
                                restored.bytes(),
                                source.leftOut(input)));
                if (!dryRun) {
                    invocation.note(
                            "this node is the only voter of a new cluster: restore on no other machine, but start"
                                    + " the other nodes with empty directories, and add them with takhin add-voter");
                }
            }
        }
    }

    /** The restored node applies retention like any other. */
    private static void warnOfRetention(BackupSource source, BackupInput input, long nowMs) {
        var expired = DirectoryRestore.expiredTopics(input, nowMs + RETENTION_WARNING_MARGIN.toMillis());
        if (!expired.isEmpty()) {
            source.warn("all records of " + Text.count(expired.size(), "topic")
                    + " are, or soon will be, older than retention.ms ("
                    + String.join(", ", expired.subList(0, Math.min(TOPICS_NAMED, expired.size())))
                    + "), so the node will delete them: start it with TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL=1d and"
                    + " raise their retention");
        }
    }
}
