package io.takhin.testing.ci;

import io.takhin.testing.Clone;
import io.takhin.testing.Tally;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs tests of the built clone in the working directory, without compiling anything. Failsafe's timeout ends a test
 * that hangs.
 */
final class MavenRunner implements Soak.Runner {

    private static final int TIMEOUT_S = 1800;

    private final Path logs;
    private int runs;

    /** Keeps the output of each run in a directory. */
    MavenRunner(Path logs) throws IOException {
        this.logs = Files.createDirectories(logs);
    }

    @Override
    public Soak.Outcome run(TestRun run) throws IOException, InterruptedException {
        var reports = Path.of(run.module(), "target", "failsafe-reports");
        for (var earlier : TestResult.reports(reports)) {
            Files.delete(earlier);
        }
        // Failsafe adds to the summaries of earlier runs, and fails if that of any module has a failure.
        for (var module : Clone.modules()) {
            Files.deleteIfExists(module.resolve("target/failsafe-reports/failsafe-summary.xml"));
        }
        var command = new ArrayList<>(List.of("./mvnw", "-B", "verify", "-Pbuilt"));
        command.addAll(run.arguments());
        command.add("-Dit.timeout=" + TIMEOUT_S);
        var log = logs.resolve("%03d-%s.log".formatted(++runs, run.test().replaceFirst("#.*", "")));
        var maven = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        int exitCode = maven.start().waitFor();
        // Tests of malformed input log arbitrary bytes.
        try (var lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            var tally = lines.map(Tally::parse).reduce(Tally.NONE, Tally::plus);
            return new Soak.Outcome(exitCode, TestResult.readAll(reports), tally, log);
        }
    }
}
