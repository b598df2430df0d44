package io.takhin.cli.user;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The history file of the REPL, mode 0600. */
public final class HistoryFile {

    private HistoryFile() {}

    /** The file, created if missing; empty if it can't be written. */
    public static Optional<Path> of(UserDirectories directories) {
        return directories
                .state()
                .map(directory -> directory.resolve("history"))
                .filter(HistoryFile::isReady);
    }

    private static boolean isReady(Path file) {
        try {
            if (!Files.exists(file)) {
                PrivateFiles.replace(file, "");
            }
            repair(file);
            return Files.isWritable(file);
        } catch (IOException e) {
            return false; // the session runs without a history file
        }
    }

    /** Replaces invalid UTF-8 in the file, because JLine would end the session when it reads such bytes. */
    private static void repair(Path file) throws IOException {
        try {
            Files.readString(file);
        } catch (CharacterCodingException e) {
            PrivateFiles.replace(file, new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        }
    }
}
