package io.takhin.daemon.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs Prometheus's own checks, if its package is installed. */
final class Promtool {

    private static final Path PROGRAM = Path.of("/usr/bin/promtool");

    private Promtool() {}

    static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /** Runs promtool with an input. Returns its output if it fails or warns, otherwise an empty string. */
    static String run(String input, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(PROGRAM.toString()));
        command.addAll(List.of(arguments));
        var output = Files.createTempFile("promtool", ".txt");
        try {
            var process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try (var stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(StandardCharsets.UTF_8));
            }
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return "promtool did not end within 60 s";
            }
            var said = Files.readString(output);
            return process.exitValue() == 0 && !said.contains("FAILED")
                    ? ""
                    : "exit " + process.exitValue() + ": " + said;
        } finally {
            Files.delete(output);
        }
    }
}
