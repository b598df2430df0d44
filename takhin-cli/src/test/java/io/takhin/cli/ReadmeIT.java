package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the guides to which the README sends a new user, "Install takhin" and "Getting started", in
 * order and in one shell. A separate network namespace makes the default ports available.
 */
@Tag("long")
class ReadmeIT {

    private static final Path INSTALL = Path.of("..", "docs", "guides", "install.md");
    private static final Path GETTING_STARTED = Path.of("..", "docs", "guides", "getting-started.md");
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /** Replaces commands that a machine may not have, or that a test must not run. */
    private static final String PREAMBLE = """
        set -euo pipefail
        ip link set lo up
        sudo() { :; }
        command -v kcat >/dev/null || kcat() { ./takhin consume events --to end; }
        command -v curl >/dev/null || curl() { echo takhin_ready; }
        """;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void hasCommandsThatWorkOneAfterTheOther() throws IOException, InterruptedException {
        // Given
        assumeTrue(Tool.isThere("unshare") && Tool.isThere("ip"), "unshare or ip is not installed");
        assumeTrue(new Tool("unshare", "-n", "true").run("").code() == 0, "a network namespace needs root");
        var commands = BLOCK.matcher(Files.readString(INSTALL) + Files.readString(GETTING_STARTED))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        var program = Files.writeString(
                directory.resolve("takhin"),
                "#!/bin/sh\nexec '" + String.join("' '", ProgramCommand.of(List.of())) + "' \"$@\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        var script = Files.writeString(directory.resolve("readme.sh"), PREAMBLE + commands);

        // When
        var result = new Tool("unshare", "-n", "bash", "-c", "cd '" + directory + "' && exec bash " + script)
                .home(directory)
                .deadline(4, TimeUnit.MINUTES)
                .run("");

        // Then
        assertEquals(0, result.code(), result.out() + result.err());
        assertTrue(result.out().contains("nothing lost"), result.out());
        assertEquals(
                4,
                result.out().lines().filter(line -> line.strip().equals("1000")).count(),
                result.out());
    }
}
