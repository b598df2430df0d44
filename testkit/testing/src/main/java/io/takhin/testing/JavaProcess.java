package io.takhin.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The Java processes of tests. */
public final class JavaProcess {

    private static final Path ACCESS = Clone.file("packaging/jvm/access.jvm");

    /** The option that gives a node the JVM options of {@code takhin serve}. Later options take precedence. */
    public static final String SERVE_OPTIONS = "@" + ACCESS.resolveSibling("serve.jvm");

    private static final List<String> SPARING = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    private static final List<String> SERVER = List.of("-XX:ActiveProcessorCount=8", "-XX:+UseG1GC");

    private static final String OPTIONS_VARIABLE = "TAKHIN_JAVA_OPTS=";

    private JavaProcess() {}

    /**
     * Returns a {@code java} command with the JDK access that {@code takhin serve} needs, and with settings that save
     * resources, because several JVMs share one machine. The given options and the main class follow. Callers add the
     * arguments of the main class.
     */
    public static List<String> command(String classPath, String main, List<String> options) {
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "@" + ACCESS));
        command.addAll(SPARING);
        command.addAll(options);
        command.addAll(List.of("-classpath", classPath, main));
        return command;
    }

    /**
     * {@code takhin serve} of the program that {@code -Dtakhin.program} names, with these options beside its own; empty
     * without that property.
     */
    public static Optional<List<String>> packagedNode(String... options) {
        return Optional.ofNullable(System.getProperty("takhin.program"))
                .map(program -> new ArrayList<>(
                        List.of("env", OPTIONS_VARIABLE + String.join(" ", options), program, "serve")));
    }

    /**
     * Adapts a {@link #command} or a {@link #packagedNode} to a node. With {@code -Dtakhin.servers=odd} or
     * {@code even}, the nodes with these ids run as on a server: with G1, the optimizing compiler, and the threads for
     * eight cores.
     */
    public static List<String> forNode(int id, List<String> command) {
        return forNode(id, command, System.getProperty("takhin.servers", ""));
    }

    static List<String> forNode(int id, List<String> command, String servers) {
        if (!servers.equals(id % 2 == 0 ? "even" : "odd")) {
            return command;
        }
        return command.stream()
                .map(word -> SPARING.contains(word) ? SERVER.get(SPARING.indexOf(word)) : word)
                .map(word -> word.startsWith(OPTIONS_VARIABLE) ? word + " " + String.join(" ", SERVER) : word)
                .toList();
    }

    /** Waits for the line that a daemon prints when it is ready; its standard output must be a pipe. */
    public static String readyLine(Process daemon, Path log) throws IOException {
        var line = daemon.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new AssertionError("no ready line; its log: " + Files.readString(log));
        }
        return line;
    }
}
