package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The user's contexts, {@code ~/.config/takhin/contexts.yaml}, mode 0600:
 *
 * <pre>
 * current: prod
 * contexts:
 *   prod:
 *     bootstrap: db1:7070,db2:7070
 *     protected: true
 * </pre>
 */
public record ContextFile(Path path) {

    private static final int BYTES_MAX = 1 << 20;
    private static final String HEADER = "# Written by \"takhin context\"; comments are not kept.\n";

    /**
     * The file below these directories.
     *
     * @throws TakhinException with USAGE without a home directory
     */
    public static ContextFile of(UserDirectories directories) {
        return new ContextFile(directories
                .config()
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.USAGE,
                        "contexts need a home directory: set HOME or XDG_CONFIG_HOME to an absolute path"))
                .resolve("contexts.yaml"));
    }

    /**
     * Reads the file; a missing file has no contexts.
     *
     * @throws TakhinException with USAGE, naming the line, if the file is invalid or unreadable
     */
    public Contexts read() {
        try {
            if (Files.size(path) > BYTES_MAX) {
                throw TakhinException.of(ErrorCode.USAGE, path + ": the file is larger than 1 MiB");
            }
            return new ContextText(path).read(Files.readAllLines(path));
        } catch (NoSuchFileException e) {
            return Contexts.NONE;
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + path + ": " + FileErrors.reason(e), e);
        }
    }

    /**
     * Replaces the file atomically.
     *
     * @throws TakhinException with STORAGE if it can't be written
     */
    public void write(Contexts contexts) {
        try {
            PrivateFiles.replace(path, HEADER + ContextText.of(contexts));
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write " + path + ": " + FileErrors.reason(e), e);
        }
    }
}
