package io.takhin.daemon.app.directory;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a directory as {@code takhin init --convert} does, and ends without any more work at a step if one is named.
 */
public final class InitMain {

    /** The exit code at a step. */
    public static final int KILLED = 42;

    private InitMain() {}

    /** {@code DIRECTORY RAFT_ADDRESS [STEP]}. */
    public static void main(String[] words) throws IOException {
        DirectoryInit.prepare(
                Optional.empty(),
                Map.of("--data-dir", words[0], "--raft", words[1]),
                Map.of(),
                DirectoryInit.Topics.CONVERT,
                false,
                step -> {
                    if (words.length > 2 && step.name().equals(words[2])) {
                        Runtime.getRuntime().halt(KILLED);
                    }
                });
        Runtime.getRuntime().halt(0);
    }
}
