package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.takhin.daemon.JavaCommand;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The release before this one, built from its tag. */
public final class PreviousRelease {

    /** Tests run in their module's directory. */
    private static final Path BUILD = Clone.file("packaging/previous.sh");

    private static final int NO_RELEASE = 3;

    private PreviousRelease() {}

    /**
     * The command that runs its {@code takhin serve}; flags are to be added. Builds the release first, unless that was
     * done, and skips the test if there is none.
     */
    public static List<String> serve() throws IOException, InterruptedException {
        var build = new ProcessBuilder(BUILD.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var classPath = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertTrue(build.waitFor(1, TimeUnit.MINUTES), "previous.sh does not end");
        if (build.exitValue() == NO_RELEASE) {
            abort("there is no previous release: this clone has no release tag before HEAD");
        }
        assertTrue(build.exitValue() == 0, "the previous release can not be built");
        var command = JavaCommand.of(classPath, "io.takhin.cli.Main", "-Xmx384m");
        command.add("serve");
        return command;
    }
}
