package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.JavaCommand;
import io.takhin.testing.Clone;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Earlier versions of takhin, built from the clone's history. A test fails if its version can't be built. */
public final class PreviousRelease {

    private PreviousRelease() {}

    /** The command that runs {@code takhin serve} of the release before this one; flags are to be added. */
    public static List<String> serve() throws IOException, InterruptedException {
        var command = program();
        command.add(command.indexOf("-classpath"), JavaProcess.SERVE_OPTIONS);
        command.add("serve");
        return command;
    }

    /** The command that runs the release before this one; arguments are to be added. */
    public static List<String> program() throws IOException, InterruptedException {
        return build(List.of());
    }

    /** The command that runs the program of a commit; arguments are to be added. */
    public static List<String> program(String commit) throws IOException, InterruptedException {
        return build(List.of(commit));
    }

    private static List<String> build(List<String> arguments) throws IOException, InterruptedException {
        var script = new ArrayList<>(List.of(Clone.file("packaging/previous.sh").toString()));
        script.addAll(arguments);
        var build = new ProcessBuilder(script)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var classPath = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertTrue(build.waitFor(1, TimeUnit.MINUTES), "previous.sh does not end");
        assertEquals(0, build.exitValue(), () -> script + " could not build that version");
        return JavaCommand.of(classPath, "io.takhin.cli.Main", "-Xmx384m");
    }
}
