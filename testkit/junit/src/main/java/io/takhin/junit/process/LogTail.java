package io.takhin.junit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The end of a daemon's log, for the message of a failed test. On another machine, that message is all that is left of
 * the run.
 */
public final class LogTail {

    private static final int LINES = 40;

    private LogTail() {}

    /** The last lines of a file, or why there are none. */
    public static String of(Path file) {
        try {
            // Unlike readAllLines, this accepts a log that ends in the middle of a character.
            var lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
        } catch (IOException e) {
            return "no log in " + file + ": " + e.getMessage();
        }
    }
}
