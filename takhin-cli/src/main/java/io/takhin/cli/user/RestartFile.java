package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The file with the progress of a cluster's rolling restart. Its methods throw a {@link TakhinException}. */
public record RestartFile(Path path) {

    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);

    /** The file of a cluster, which need not exist. */
    public static RestartFile of(UserDirectories directories, String clusterId) {
        var directory = directories
                .state()
                .orElseThrow(() -> TakhinException.of(
                                ErrorCode.USAGE, "there is no directory for the progress of the restart")
                        .withHint("set HOME or XDG_STATE_HOME"));
        return new RestartFile(
                directory.resolve("restart-" + URLEncoder.encode(clusterId, StandardCharsets.UTF_8) + ".json"));
    }

    /** Keeps other commands of this user away from the file, until the result is closed or the process ends. */
    public Closeable lock() {
        var file = path.resolveSibling(path.getFileName() + ".lock");
        try {
            return PrivateFiles.lock(file, LOCK_TIMEOUT);
        } catch (IOException | OverlappingFileLockException e) {
            if (e instanceof IOException failure && !Files.isWritable(file)) {
                throw failure("write", failure).withHint("choose another directory with XDG_STATE_HOME");
            }
            throw TakhinException.of(ErrorCode.CONFLICT, "another takhin cluster restart is at work on this cluster", e)
                    .withHint("wait for its end");
        }
    }

    /** The content; empty if there is no file. */
    public Optional<byte[]> read() {
        try {
            return Files.exists(path) ? Optional.of(Files.readAllBytes(path)) : Optional.empty();
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    /** Replaces the content atomically. */
    public void write(String text) {
        try {
            PrivateFiles.replace(path, text);
        } catch (IOException e) {
            throw failure("write", e);
        }
    }

    /** Deletes the file if it exists. */
    public void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw failure("delete", e);
        }
    }

    private TakhinException failure(String verb, IOException cause) {
        return TakhinException.of(
                ErrorCode.STORAGE, "can't " + verb + " " + path + ": " + FileErrors.reason(cause), cause);
    }
}
