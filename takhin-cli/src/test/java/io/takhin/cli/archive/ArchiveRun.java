package io.takhin.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.archive.ArchiveCheck.Case;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Unpacks an archive into a directory, and runs {@link ArchiveCheck} on it with libfaketime. */
record ArchiveRun(Path directory) {

    private static final String DATA = "data.tar.gz";
    private static final Duration TIMEOUT = Duration.ofMinutes(9);

    static Stream<String> archives() {
        return PinnedFilesTest.ARCHIVES.keySet().stream()
                .filter(name -> Files.exists(PinnedFilesTest.archive(name).resolve(DATA)))
                .sorted();
    }

    void check(String archive, Case which, Duration age, Map<String, String> settings) throws Exception {
        // Given
        var library = libfaketime();
        var data = PinnedFilesTest.archive(archive).resolve(DATA).toString();
        run(new ProcessBuilder("tar", "--extract", "--gzip", "--same-permissions", "--no-same-owner", "-f", data));
        var command = JavaProcess.command(
                System.getProperty("java.class.path"), ArchiveCheck.class.getName(), List.of("-Xmx384m"));
        command.add(which.name());
        command.addAll(ProgramCommand.of(List.of("serve")));
        var start = Instant.ofEpochMilli(Manifest.read(directory).endedAtMs()).plus(age);
        var check = new ProcessBuilder(command);
        check.environment().putAll(settings);
        check.environment()
                .putAll(Map.of(
                        "LD_PRELOAD", library.toString(),
                        "FAKETIME", "%+d".formatted(start.getEpochSecond() - kernelSeconds()),
                        // Timeouts use the real monotonic clock, and the start cache needs the real times of the jars.
                        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                        // Reading the offset again is not thread-safe.
                        "FAKETIME_CACHE_DURATION", "2000000000",
                        "NO_FAKE_STAT", "1"));

        // When, Then
        run(check);
    }

    private static Path libfaketime() throws IOException {
        try (var directories = Files.list(Path.of("/usr/lib"))) {
            return Stream.concat(Stream.of(Path.of("/usr/lib"), Path.of("/usr/lib64")), directories)
                    .map(parent -> parent.resolve("faketime/libfaketime.so.1"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("needs libfaketime: apt-get install faketime"));
        }
    }

    /** The time to which libfaketime adds its offset, also if this process itself runs with another clock. */
    private long kernelSeconds() throws IOException, InterruptedException {
        var date = new ProcessBuilder("date", "+%s");
        date.environment().remove("LD_PRELOAD");
        return Long.parseLong(run(date).strip());
    }

    /** Returns the output of a process that succeeds. A failure also shows the ends of the nodes' logs. */
    private String run(ProcessBuilder builder) throws IOException, InterruptedException {
        var output = directory.resolve("output");
        var process = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(TIMEOUT), () -> "timed out" + diagnostics(output));
            assertEquals(0, process.exitValue(), () -> diagnostics(output));
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private String diagnostics(Path output) {
        var text = new StringBuilder(tail(output, 20_000));
        var logs = directory.resolve(Nodes.LOGS).toFile().listFiles();
        Stream.ofNullable(logs).flatMap(Stream::of).sorted().forEach(log -> text.append(tail(log.toPath(), 4_000)));
        return text.toString();
    }

    private static String tail(Path file, int characters) {
        try {
            var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return "\n" + file.getFileName() + ":\n" + text.substring(Math.max(0, text.length() - characters));
        } catch (IOException e) {
            return "\n" + e;
        }
    }
}
