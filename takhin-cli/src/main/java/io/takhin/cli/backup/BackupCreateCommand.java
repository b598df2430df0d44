package io.takhin.cli.backup;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Globals;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.console.StandardOutput;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.cli.user.SecretFile;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.Tasks;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.Doc;
import io.takhin.common.store.ArchiveOutput;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** {@code backup create}: one restore point in the format of the continuous backup, written by this process. */
public record BackupCreateCommand(Clients clients) implements Command {

    /** A temporary archive that has not grown for this long belongs to a run that was killed. */
    private static final Duration PARTIAL_KEPT = Duration.ofHours(1);

    /**
     * The number of partitions that are copied in parallel. Copying a small partition mostly waits for its log to open
     * and for the store.
     */
    private static final int THREADS = 6;

    private static final Argument<String> DESTINATION = Argument.one(
            "DESTINATION",
            "s3://BUCKET/PREFIX, a directory, an archive whose name ends with .zip, or - for an archive on standard"
                    + " output",
            Completes.FILE,
            Values::text);
    private static final Option<Optional<Path>> KEY_FILE =
            Option.value("--key-file", "FILE", "encrypt the backup with this key of 64 hexadecimal digits", Path::of);
    private static final Option<Boolean> RESUME = Option.flag(
            "--resume", "continue an earlier run into the same directory or bucket, and store only what it lacks");

    private static final View<Result> VIEW = View.line(
            Result::destination,
            result -> "stored " + Text.decimalBytes(result.bytes()) + " of " + Text.count(result.topics(), "topic")
                    + " in " + result.destination() + ", as of " + Text.time(result.timeMs()));

    @Doc("The backup that was created.")
    public record Result(
            @Doc("Where it is.") String destination,
            @Doc("The cluster's id.") String clusterId,

            @Doc("The time of its restore point, in ms since the epoch.")
            long timeMs,

            @Doc("The number of topics.") int topics,

            @Doc("The size of the record batches, in bytes.")
            long bytes)
            implements ChangeReport.Always {}

    @Override
    public Description description() {
        return Description.of("backup create", "back up a cluster to a directory, bucket or archive")
                .details("Stores one restore point with the state of the cluster at one moment while the command runs:"
                        + " topics, records, offsets of consumer groups, configs, users with their password"
                        + " hashes, ACLs and quotas. Transactions are whole. It has everything that was"
                        + " acknowledged before the command, unless that is deleted or overwritten before the"
                        + " command ends. A warning names such topics and trimmed offsets, but no users, consumer"
                        + " groups or compacted values. The other backup commands read it like a continuous"
                        + " backup. Only its owner can read a file or directory that it creates.")
                .details("It needs the permissions to alter the cluster and to read all topics. By default only each"
                        + " request has a timeout, of 30 s; --timeout sets one for the whole command.")
                .arguments(DESTINATION)
                .options(KEY_FILE, RESUME)
                .exits(ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin backup create before-upgrade.zip", "restore it with: takhin backup restore")
                .example("takhin backup create - | ssh vault 'cat > backup.zip'", "through a pipe")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var destination = invocation.get(DESTINATION);
        var path = BackupLocation.path(destination);
        boolean pipe = destination.equals(BackupLocation.PIPE);
        boolean archive = pipe
                || path.filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".zip"))
                        .isPresent();
        if (archive && invocation.get(RESUME)) {
            throw TakhinException.of(ErrorCode.USAGE, "an archive can't be resumed: back up to a directory instead");
        }
        if (pipe && invocation.console().attached().out()) {
            throw TakhinException.of(ErrorCode.USAGE, "an archive is binary and can't be written to a terminal")
                    .withHint("name a file, or redirect standard output");
        }
        if (!pipe
                && path.filter(file -> Files.exists(file) && (archive || !Files.isDirectory(file)))
                        .isPresent()) {
            throw TakhinException.of(ErrorCode.CONFLICT, path.get() + " exists already");
        }
        var keyFile = invocation.get(KEY_FILE);
        var secret = keyFile.isPresent()
                ? Optional.of(BackupSecret.of(SecretFile.read(keyFile.get())))
                : Optional.<BackupSecret>empty();
        try (var client = clients.open(invocation.globals())) {
            var run = new Run(invocation, client, secret);
            if (pipe) {
                run.toOutput();
                return;
            }
            var point = archive ? run.toArchive(path.orElseThrow()) : run.toStore(destination, path);
            var topics = point.metadata().topics();
            invocation.print(
                    VIEW,
                    new Result(
                            destination,
                            run.first.clusterId(),
                            point.key().timeMs(),
                            point.metadata().topicCount(),
                            point.recordBytes(topics)));
        }
    }

    /** One run of the command. */
    private static final class Run {

        private final Invocation invocation;
        private final Optional<BackupSecret> secret;
        private final ProgressBar bar;
        private final RemoteCluster cluster;
        private final Cut first;
        private long storedBytes;

        Run(Invocation invocation, AdminClient client, Optional<BackupSecret> secret) {
            this.invocation = invocation;
            this.secret = secret;
            this.bar = new ProgressBar(invocation);
            this.cluster = new RemoteCluster(client, invocation.globals().timeout(), this::stored);
            // The cut fails without the required permission, so it is requested before anything is created.
            this.first = cluster.cut();
        }

        private synchronized void stored(long bytes) {
            storedBytes += bytes;
            bar.atBytes("stored", storedBytes, cluster.sizeBytes());
        }

        /** If the reader closes standard output early, the backup is incomplete, so that is an error here. */
        void toOutput() throws IOException {
            try {
                toStream(invocation.console().out());
            } catch (StandardOutput.FailedException e) {
                throw TakhinException.of(
                        ErrorCode.STORAGE, "the backup is incomplete: standard output: " + FileErrors.reason(e), e);
            }
        }

        /**
         * Writes the archive to a temporary file and renames it. Each run has its own temporary file, so that
         * overlapping runs can't publish each other's archives.
         */
        RestorePoint toArchive(Path file) throws IOException {
            deleteAbandoned(file);
            var partial = Files.createTempFile(
                    file.toAbsolutePath().getParent(), file.getFileName() + ".", ".partial", mode("rw-------"));
            partial.toFile().deleteOnExit();
            try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                var point = toStream(Channels.newOutputStream(channel));
                channel.force(true);
                Files.move(partial, file);
                DurableFiles.syncParent(file);
                return point;
            } finally {
                Files.deleteIfExists(partial);
            }
        }

        private static void deleteAbandoned(Path file) {
            var name = Pattern.compile(Pattern.quote(String.valueOf(file.getFileName())) + "\\.\\d+\\.partial");
            var before = Instant.now().minus(PARTIAL_KEPT);
            try (var others = Files.newDirectoryStream(
                    file.toAbsolutePath().getParent(),
                    other -> name.matcher(String.valueOf(other.getFileName())).matches())) {
                for (var other : others) {
                    if (Files.getLastModifiedTime(other).toInstant().isBefore(before)) {
                        Files.deleteIfExists(other);
                    }
                }
            } catch (IOException e) {
                // Abandoned archives may belong to another user. Leaving them only costs disk space.
            }
        }

        private static FileAttribute<?> mode(String permissions) {
            return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
        }

        private RestorePoint toStream(OutputStream out) throws IOException {
            var archive = new ArchiveOutput(out);
            var point = write(archive, OneOffBackup.Mode.ARCHIVE);
            archive.finish();
            return point;
        }

        RestorePoint toStore(String destination, Optional<Path> directory) throws IOException {
            if (directory.isPresent()) {
                DurableFiles.createDirectories(directory.get(), mode("rwx------"));
            }
            try (var store = directory.map(ObjectStores::open).orElseGet(() -> BackupLocation.bucket(destination))) {
                return write(store, invocation.get(RESUME) ? OneOffBackup.Mode.RESUME : OneOffBackup.Mode.NEW);
            }
        }

        /** Retries end before the command's timeout, so that the error names the partition. */
        private Duration retryTimeout() {
            return invocation
                    .globals()
                    .timeout()
                    .map(all -> all.dividedBy(2))
                    .filter(half -> half.compareTo(Globals.TIMEOUT_DEFAULT) < 0)
                    .orElse(Globals.TIMEOUT_DEFAULT);
        }

        private RestorePoint write(ObjectStore store, OneOffBackup.Mode mode) throws IOException {
            var threads = Tasks.pool("takhin-backup", THREADS);
            try {
                var settings = new OneOffBackup.Settings(
                        first.clusterId(),
                        cluster,
                        secret,
                        threads,
                        invocation.console().clock(),
                        retryTimeout());
                var backup = new OneOffBackup(store, settings, mode);
                var point = backup.store();
                bar.clear();
                DeletedMeanwhile.warning(first, point).ifPresent(invocation::warn);
                try {
                    backup.deleteLeftovers();
                } catch (IOException e) {
                    invocation.warn("the objects of an interrupted run could not be deleted: " + FileErrors.reason(e));
                }
                return point;
            } finally {
                bar.clear();
                threads.shutdownNow();
            }
        }
    }
}
