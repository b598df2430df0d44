package io.takhin.testing;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts and signals the Java processes of tests. */
public final class JavaProcess {

    /** Tests run in their module's directory. */
    private static final Path ACCESS =
            Path.of("..", "packaging", "jvm", "access.jvm").toAbsolutePath();

    private JavaProcess() {}

    /**
     * Java with what {@code takhin serve} needs of the JDK, as sparing as several on one machine must be; then these
     * options and the main class. Callers add its arguments.
     */
    public static List<String> command(String classPath, String main, List<String> options) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + ACCESS,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(options);
        command.addAll(List.of("-classpath", classPath, main));
        return command;
    }

    /** Starts a command with further environment variables, and appends its standard error to a log. */
    public static Process start(List<String> command, Map<String, String> environment, Redirect out, Path log)
            throws IOException {
        var builder = new ProcessBuilder(command).redirectOutput(out).redirectError(Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** Waits for the line that a daemon prints when it is ready; its standard output must be a pipe. */
    public static String readyLine(Process daemon, Path log) throws IOException {
        var line = daemon.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new AssertionError("no ready line; its log: " + Files.readString(log));
        }
        return line;
    }

    /** Sends a signal, such as TERM; returns false if the process had ended. */
    public static boolean signal(Process process, String name) throws IOException, InterruptedException {
        return new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid()))
                        .start()
                        .waitFor()
                == 0;
    }
}
