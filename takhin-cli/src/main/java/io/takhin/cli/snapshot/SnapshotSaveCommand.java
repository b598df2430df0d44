package io.takhin.cli.snapshot;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.console.StandardOutput;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.snapshot.SnapshotHeader;
import io.takhin.common.snapshot.SnapshotWriter;
import io.takhin.common.snapshot.UnfinishedSnapshot;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** {@code snapshot save}. */
public record SnapshotSaveCommand(Clients clients) implements Command {

    /** For standard output. Smaller than most reads of a partition, which are then written without a copy. */
    private static final int BUFFER_BYTES = 64 << 10;

    private static final Argument<String> FILE =
            Argument.one("FILE", "the file to write, - for standard output", Completes.FILE, Values::text);

    private static final Option<Boolean> RESUME =
            Option.flag("--resume", "continue a snapshot that was interrupted, from FILE.partial");

    @Override
    public Description description() {
        return Description.of("snapshot save", "save all topics and records to a backup file")
                .details("Saves topics with their ids and configs, broker configs, and the records of"
                        + " all partitions with their offsets, internal topics included. The end offsets of all"
                        + " partitions are pinned when it starts, and the checksum of each batch is verified."
                        + " The file is written as FILE.partial and then renamed; only its owner can read it. If that"
                        + " is interrupted, --resume continues it. By default only each request has a timeout, of 30 s;"
                        + " --timeout sets one for the whole command.")
                .arguments(FILE)
                .options(RESUME)
                .exits(ExitCode.CONFLICT, ExitCode.NO_LEADER, ExitCode.BAD_DATA)
                .example("takhin snapshot save backup.tks", "restore it with: takhin snapshot restore")
                .output(SnapshotFile.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var file = invocation.get(FILE);
        try (var client = clients.open(invocation.globals())) {
            var source = new SnapshotSource(client, invocation.globals().timeout());
            if (file.equals("-")) {
                saveToOutput(invocation, source);
            } else {
                invocation.print(SnapshotFile.VIEW, saveTo(Path.of(file), invocation, source));
            }
        }
    }

    /** If the reader closes standard output early, the snapshot is incomplete, so that is an error here. */
    private static void saveToOutput(Invocation invocation, SnapshotSource source) throws IOException {
        if (invocation.console().attached().out()) {
            throw TakhinException.of(ErrorCode.USAGE, "a snapshot is binary and can't be written to a terminal")
                    .withHint("name a file, or redirect standard output");
        }
        try {
            var out = new BufferedOutputStream(invocation.console().out(), BUFFER_BYTES);
            save(invocation, source, out, "-");
            out.flush();
        } catch (StandardOutput.FailedException e) {
            throw TakhinException.of(
                    ErrorCode.STORAGE, "the snapshot is incomplete: standard output: " + FileErrors.reason(e), e);
        }
    }

    private static SnapshotFile saveTo(Path file, Invocation invocation, SnapshotSource source) throws IOException {
        if (Files.exists(file)) {
            throw TakhinException.of(ErrorCode.CONFLICT, file + " exists already");
        }
        var partial = file.resolveSibling(file.getFileName() + ".partial");
        var before = invocation.get(RESUME) && Files.exists(partial)
                ? Optional.of(unfinished(partial, source.clusterId()))
                : Optional.<UnfinishedSnapshot>empty();
        if (before.isEmpty()) {
            Files.deleteIfExists(partial);
        }
        var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileChannel.open(partial, options, mode).close();
        SnapshotFile saved;
        try (var out = new DirectOutput(
                partial, before.map(UnfinishedSnapshot::position).orElse(0L))) {
            if (before.isPresent()) {
                var writer = SnapshotWriter.resume(out, before.get());
                var header = before.get().header();
                long bytes =
                        copy(invocation, source, writer, header, before.get().next());
                saved = SnapshotFile.of(file.toString(), header, bytes);
            } else {
                saved = save(invocation, source, out, file.toString());
            }
            out.sync();
        } catch (TakhinException | IOException e) {
            throw interrupted(partial, e);
        }
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncParent(file);
        return saved;
    }

    /** Keeps the partial file unless it is empty. */
    private static TakhinException interrupted(Path partial, Exception failure) throws IOException {
        var error = failure instanceof TakhinException known
                ? known.error()
                : AdminError.of(ErrorCode.STORAGE, partial + ": " + FileErrors.reason((IOException) failure));
        if (Files.size(partial) == 0) {
            Files.delete(partial);
            return new TakhinException(error, failure);
        }
        return new TakhinException(
                error.withHint("continue with --resume; " + partial + " has what was saved so far"), failure);
    }

    private static SnapshotFile save(Invocation invocation, SnapshotSource source, OutputStream out, String file)
            throws IOException {
        var header = source.header();
        if (source.omitsMarkers()) {
            invocation.note("this node runs release 0.1: transactions stay open in a cluster that is restored from the"
                    + " snapshot; upgrade the node first if you use them");
        }
        var starts = header.ranges().stream().map(SnapshotHeader.Range::start).toList();
        return SnapshotFile.of(file, header, copy(invocation, source, new SnapshotWriter(out, header), header, starts));
    }

    /** Copies the missing records and ends the file. Returns the size of all batches in the file. */
    private static long copy(
            Invocation invocation, SnapshotSource source, SnapshotWriter writer, SnapshotHeader header, List<Long> next)
            throws IOException {
        new RecordCopy(source, writer, new ProgressBar(invocation), header, next).run();
        return writer.end().bytes();
    }

    private static UnfinishedSnapshot unfinished(Path partial, String clusterId) throws IOException {
        try (var in = new DirectInput(partial)) {
            var before = UnfinishedSnapshot.read(in);
            if (!before.header().clusterId().equals(clusterId)) {
                throw TakhinException.of(ErrorCode.CONFLICT, partial + " was saved from another cluster");
            }
            return before;
        }
    }
}
