package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.resilience.PreviousRelease;
import io.takhin.junit.process.ChildProcesses;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The two programs of an upgrade. */
enum Release {
    PREVIOUS,
    CURRENT;

    Release other() {
        return this == PREVIOUS ? CURRENT : PREVIOUS;
    }

    /** A command that takes the flags of {@code takhin serve}. */
    List<String> serve() {
        return switch (this) {
            case PREVIOUS -> assertDoesNotThrow(PreviousRelease::serve);
            case CURRENT -> ProgramCommand.of(List.of("serve"));
        };
    }

    /**
     * Runs commands of this release, which must all succeed, at the local socket of the node with a data directory.
     * Returns their output.
     */
    String run(Path data, List<String> lines) throws IOException, InterruptedException {
        var script = Files.write(data.resolveSibling("script"), lines);
        var words = List.of("batch", script.toString(), "--timeout", "2m");
        if (this == CURRENT) {
            var cli = CliNodes.root(data).withRealTimeouts();
            assertEquals(ExitCode.OK, cli.run(words.toArray(String[]::new)), () -> cli.out() + cli.err());
            return cli.out();
        }
        var command = PreviousRelease.program();
        command.addAll(words);
        command.addAll(List.of("--bootstrap", data.resolve("admin.sock").toString()));
        var out = data.resolveSibling("script.out");
        var err = data.resolveSibling("script.err");
        var home = data.resolveSibling("home").toString();
        var process = ChildProcesses.start(
                command,
                Map.of("HOME", home, "XDG_CONFIG_HOME", home, "XDG_CACHE_HOME", home, "XDG_STATE_HOME", home),
                Redirect.to(out.toFile()),
                err);
        try {
            assertTrue(process.waitFor(ProcessCluster.AWAIT_TIMEOUT), () -> lines + " does not end");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(0, process.exitValue(), Files.readString(out) + Files.readString(err));
        return Files.readString(out);
    }
}
