package io.takhin.junit.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Starts and signals processes that don't outlive this JVM. Thread-safe. */
public final class ChildProcesses {

    private ChildProcesses() {}

    /**
     * Starts a command with further environment variables, and appends its standard error to a log. The process is
     * killed when this JVM ends, even by SIGKILL.
     */
    public static Process start(List<String> command, Map<String, String> environment, Redirect out, Path log)
            throws IOException {
        var reaper = Reaper.get();
        var builder = new ProcessBuilder(command).redirectOutput(out).redirectError(Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        var process = builder.start();
        reaper.add(process);
        return process;
    }

    /** Sends a signal, such as TERM; returns false if the process had ended. */
    public static boolean signal(Process process, String name) throws IOException, InterruptedException {
        // Uses the shell's built-in kill, because small container images have no kill executable.
        var kill = new ProcessBuilder("/bin/sh", "-c", "kill -s \"$0\" \"$1\"", name, String.valueOf(process.pid()));
        return process.isAlive() && kill.start().waitFor() == 0;
    }
}
