package io.takhin.cli.restart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Runs commands with {@code sh}, without input. They write to the standard error of this process. */
record LocalShell(Map<String, String> env) implements Shell {

    /** Waits for a line, so that the process is in the journal before the command begins. */
    private static final String GATE = "read -r _ && exec sh -c \"$1\" </dev/null >&2";

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** The start time of a process is derived from the time of the boot, which moves when the clock is adjusted. */
    private static final long START_TOLERANCE_MS = 5_000;

    /**
     * Lets this program continue after a command has replaced its files, as the upgrade of a package does: opens all
     * jars, and starts processes without the JDK's helper program, which refuses to work for another JDK version.
     */
    static void outliveOwnFiles() {
        if (System.getProperty("os.name", "").equals("Linux")) {
            System.setProperty("jdk.lang.Process.launchMechanism", "FORK");
        }
        try {
            var _ = Collections.list(ClassLoader.getSystemResources("META-INF/MANIFEST.MF"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Job prepare(String command) throws IOException {
        var builder = new ProcessBuilder("sh", "-c", GATE, "sh", command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(env);
        return new LocalJob(builder.start());
    }

    @Override
    public boolean isRunning(Journal.Child child) {
        return ProcessHandle.of(child.pid())
                        .filter(found -> Math.abs(startedAtMs(found) - child.startedAtMs()) <= START_TOLERANCE_MS)
                        .isPresent()
                && !isZombie(child.pid());
    }

    /** In a container without an init process, nobody reaps the command of a run that was killed. */
    private static boolean isZombie(long pid) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/status")).contains("\nState:\tZ");
        } catch (IOException e) {
            return false;
        }
    }

    private static long startedAtMs(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private record LocalJob(Process process) implements Job {

        @Override
        public Journal.Child child() {
            return new Journal.Child(process.pid(), startedAtMs(process.toHandle()));
        }

        @Override
        public void begin() throws IOException {
            try (var gate = process.getOutputStream()) {
                gate.write('\n');
            }
        }

        @Override
        public OptionalInt await(Duration timeout) throws InterruptedException {
            return process.waitFor(timeout) ? OptionalInt.of(process.exitValue()) : OptionalInt.empty();
        }

        @Override
        public void stop() throws InterruptedException {
            var all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroy);
            var _ = process.waitFor(STOP_TIMEOUT);
            all.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
