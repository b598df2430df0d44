package io.takhin.cli.backup;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.LibraryLogs;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ArchiveStore;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the place that the argument of a command names: a bucket, a directory, an archive or standard input. */
final class BackupLocation {

    /** Standard input or output. */
    static final String PIPE = "-";

    private static final String FILE_URL = "file:///";

    private BackupLocation() {}

    /** The path of a location on this machine; empty for a bucket, or for an invalid URL that the store will refuse. */
    static Optional<Path> path(String location) {
        if (!location.matches("[A-Za-z][A-Za-z0-9+.-]*:/.*")) {
            return Optional.of(Path.of(location));
        }
        try {
            return location.startsWith(FILE_URL) ? Optional.of(Path.of(URI.create(location))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Opens a backup for reading. */
    static ObjectStore open(Invocation invocation, String location) throws IOException {
        if (location.equals(PIPE)) {
            if (invocation.console().attached().in()) {
                throw TakhinException.of(ErrorCode.USAGE, "standard input is a terminal, not the archive of a backup");
            }
            return spooled(invocation, invocation.console().in(), "standard input");
        }
        var path = path(location);
        if (path.isEmpty()) {
            return bucket(location);
        }
        if (!Files.exists(path.get())) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "no such file or directory: " + path.get());
        }
        if (Files.isDirectory(path.get())) {
            return ObjectStores.open(path.get());
        }
        if (Files.isRegularFile(path.get())) {
            return new ArchiveStore(path.get(), location);
        }
        try (var pipe = new FileInputStream(path.get().toFile())) {
            return spooled(invocation, new BufferedInputStream(pipe), location);
        }
    }

    static ObjectStore bucket(String url) {
        LibraryLogs.disable();
        return ObjectStores.open(url);
    }

    /** The manifest is at the end of an archive, so a pipe is first copied to a file that has no name afterwards. */
    private static ObjectStore spooled(Invocation invocation, InputStream pipe, String name) throws IOException {
        var file = Files.createTempFile(BackupSource.temporaryDirectory(invocation), "takhin-backup", ".zip");
        file.toFile().deleteOnExit();
        try {
            try (var out = Files.newOutputStream(file)) {
                pipe.transferTo(out);
            } catch (IOException e) {
                throw TakhinException.of(
                                ErrorCode.STORAGE,
                                "can't copy " + name + " to " + file + ": " + FileErrors.reason(e),
                                e)
                        .withHint("name a directory with more space in TMPDIR, or pass the archive as a file");
            }
            return new ArchiveStore(file, name);
        } finally {
            Files.delete(file);
        }
    }
}
