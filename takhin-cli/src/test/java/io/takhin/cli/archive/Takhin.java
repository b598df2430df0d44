package io.takhin.cli.archive;

import io.takhin.cli.client.Connections;
import io.takhin.cli.console.Console;
import io.takhin.cli.run.Cli;
import io.takhin.cli.run.Commands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs commands in this process, as the user whose home directory is in the archive. They are those of the program on
 * the class path. The words of a line are separated by spaces, and there is no quoting.
 */
final class Takhin {

    static final JsonMapper JSON = new JsonMapper();

    private Takhin() {}

    /** Runs a command as the owner of a node, who needs no login. */
    static String on(Node node, String line) {
        return on(node, line, "");
    }

    static String on(Node node, String line, String input) {
        return run(line + " --yes --timeout 4m --bootstrap " + node.socket(), input);
    }

    static JsonNode json(Node node, String line) {
        return parse(on(node, line + " -o json"));
    }

    static JsonNode parse(String json) {
        return JSON.readTree(json);
    }

    static String run(String line) {
        return run(line, "");
    }

    /** Returns the standard output of a command, and throws an {@link AssertionError} if it fails. */
    static String run(String line, String input) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var console = new Console(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of("HOME", Path.of("home").toAbsolutePath().toString()),
                new Console.Attached(false, false, false),
                InstantSource.system(),
                System::nanoTime);
        int code = new Cli(Commands.all(Connections::open, () -> {}), console)
                .run(List.of(line.split(" ", -1)))
                .code();
        var output = out.toString(StandardCharsets.UTF_8);
        if (code != 0) {
            throw new AssertionError(
                    "takhin " + line + " exited with " + code + ":\n" + output + err.toString(StandardCharsets.UTF_8));
        }
        return output;
    }
}
