package io.takhin.cli.examples;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.client.Connections;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.TerminalWindow;
import io.takhin.cli.fake.Tool;
import io.takhin.cli.run.Commands;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.junit.process.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the examples of the help with bash, in a directory that is also the home directory. A test lists its examples in
 * {@link Checks}, and selects one of them by a part of that text. Set-up and checks use {@link #takhin}, which runs in
 * this process with the same variables.
 */
abstract sealed class ExampleShell
        permits BackupExamplesIT,
                MemberExamplesIT,
                MirrorExamplesIT,
                RecordExamplesIT,
                RestartExamplesIT,
                SecurityExamplesIT,
                ToolExamplesIT {

    /** The line of each example, by {@code COMMAND: CAPTION}. */
    static final Map<String, String> LINES = lines();

    private static final Polling POLLING = new Polling(Duration.ofMinutes(2), Duration.ofMillis(100));

    @TempDir
    Path home;

    /** The variables of examples and of {@link #takhin}. */
    final Map<String, String> env = new HashMap<>();

    private final Map<String, String> names = new HashMap<>();
    private final Set<String> notRun = new TreeSet<>();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private List<String> claimed = List.of();

    @RegisterExtension
    final AfterTestExecutionCallback allHaveRun = context -> {
        if (context.getExecutionException().isEmpty()) {
            assertEquals(Set.of(), notRun, "examples in @Checks that the test has not run");
        }
    };

    /** An example in the background. */
    record Running(String line, Process process, Path outFile, Path errFile) {
        String out() {
            return read(outFile);
        }

        Tool.Result end() throws InterruptedException {
            assertTrue(process.waitFor(POLLING.timeout()), () -> line + " still runs: " + out() + read(errFile));
            return new Tool.Result(process.exitValue(), out(), read(errFile));
        }

        /** Waits for this exit code, and returns the standard output. */
        String end(ExitCode expected) throws InterruptedException {
            var result = end();
            assertEquals(expected.code(), result.code(), () -> line + ": " + result.out() + result.err());
            return result.out();
        }

        void awaitOut(String text) {
            POLLING.await(() -> line + " prints " + text + ": " + out() + read(errFile), () -> {
                boolean alive = process.isAlive();
                boolean printed = out().contains(text);
                assertTrue(alive || printed, () -> line + " has exited: " + out() + read(errFile));
                return printed;
            });
        }

        void kill() {
            var all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
        }
    }

    private static Map<String, String> lines() {
        var catalogue = Commands.all(_ -> new FakeAdminClient(), () -> {});
        return catalogue.entries().stream()
                .map(entry -> catalogue.command(entry).description())
                .flatMap(command -> command.examples().stream()
                        .map(example -> Map.entry(command.name() + ": " + example.meaning(), example.line())))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @BeforeEach
    final void prepareTheShell(TestInfo test) throws IOException {
        claimed = List.of(
                test.getTestMethod().orElseThrow().getAnnotation(Checks.class).value());
        notRun.addAll(claimed);
        env.put("HOME", home.toString());
        env.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        env.put("TMPDIR", home.toString());
        env.put("LC_ALL", "C.UTF-8");
        program("takhin", "exec " + quoted(ProgramCommand.of(List.of())) + " \"$@\"");
        program("sudo", "[ \"$1\" != -u ] || shift 2; TAKHIN_BOOTSTRAP=$ROOT_SOCKET exec \"$@\"");
        replace("/etc/takhin", home);
        replace("/var/lib/takhin", home.resolve("data"));
    }

    @AfterEach
    final void stopWhatWasStarted() throws Exception {
        for (var each : started) {
            each.close();
        }
    }

    /** Returns a cluster without nodes, which ends with the test. */
    ProcessCluster newCluster() {
        return closedLater(new ProcessCluster(CliNodes.SERVE));
    }

    <T extends AutoCloseable> T closedLater(T resource) {
        started.push(resource);
        return resource;
    }

    /** Sends commands to the admin port of a node, and those with sudo to its socket. */
    void connect(ProcessCluster cluster, int id) {
        env.put("TAKHIN_BOOTSTRAP", cluster.admin(id));
        env.put("ROOT_SOCKET", cluster.data(id).resolve("admin.sock").toString());
    }

    /** Replaces an address, path, time or id in the examples that run from now on. */
    void replace(String name, Object replacement) {
        names.put(name, replacement.toString());
    }

    /** Puts a shell script on the PATH. */
    void program(String name, String script) throws IOException {
        var file = write("bin/" + name, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Writes a file that only its owner can read. */
    Path write(String name, String text) throws IOException {
        var file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rw-------"));
    }

    String read(String name) {
        return read(home.resolve(name));
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs an example that must succeed without a terminal, and returns its standard output. */
    String example(String part) throws IOException, InterruptedException {
        return example(ExitCode.OK, part);
    }

    String example(ExitCode expected, String part) throws IOException, InterruptedException {
        return start(part).end(expected);
    }

    /** Runs an example, and then a further command in the same shell. */
    String exampleAnd(String part, String next) throws IOException, InterruptedException {
        return launch(line(part) + " && " + next).end(ExitCode.OK);
    }

    Running start(String part) throws IOException {
        return launch(line(part));
    }

    /** Starts an example on a terminal, which shows "exit code N" when it has ended. */
    TerminalWindow onTerminal(String part) throws IOException, InterruptedException {
        var script = quoted(bash(line(part))) + "\necho \"exit code $?\"\nread end\n";
        var window = new TerminalWindow(Files.createTempDirectory(home, "t"), 200, 60, script);
        started.push(window::close);
        return window;
    }

    /** Runs an example that must ask these questions, each followed by its answer, and must then succeed. */
    String answer(String part, String... dialogue) throws IOException, InterruptedException {
        var window = onTerminal(part);
        for (int i = 0; i < dialogue.length; i += 2) {
            window.await(dialogue[i]);
            window.enter(dialogue[i + 1]);
        }
        window.await("exit code ");
        var screen = window.screen();
        assertHas(screen, "exit code 0");
        return screen;
    }

    private String line(String part) {
        var matches = claimed.stream().filter(name -> name.contains(part)).toList();
        assertEquals(1, matches.size(), () -> "\"" + part + "\" must select one example: " + matches);
        var name = matches.getFirst();
        assertTrue(LINES.containsKey(name), () -> "the help has no example " + name);
        notRun.remove(name);
        var anyName = names.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(anyName)
                .matcher(LINES.get(name))
                .replaceAll(found -> Matcher.quoteReplacement(names.get(found.group())));
    }

    /** Starts any line in the shell of the examples. */
    Running launch(String line) throws IOException {
        var out = Files.createTempFile(home, "out", "");
        var err = Files.createTempFile(home, "err", "");
        var process = ChildProcesses.start(bash(line), Map.of(), Redirect.to(out.toFile()), err);
        process.getOutputStream().close();
        var running = new Running(line, process, out, err);
        started.push(running::kill);
        return running;
    }

    private List<String> bash(String line) {
        var words = new ArrayList<>(List.of("env", "-i", "TERM=xterm"));
        env.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(List.of("bash", "--norc", "-o", "pipefail", "-c", "cd; " + line));
        return words;
    }

    private static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** A command in this process that has not run yet. */
    CliRun cli() {
        Clients clients = Connections::open;
        var cli = new CliRun(clients).inRealTime().withRealTimeouts();
        env.forEach(cli::env);
        return cli;
    }

    /** Runs a command in this process, which must succeed. Words are separated by single spaces. */
    String takhin(String line) {
        return takhin(line, "");
    }

    String takhin(String line, String input) {
        var cli = cli().in(input);
        assertEquals(ExitCode.OK, cli.run(line.split(" ", -1)), () -> line + ": " + cli.out() + cli.err());
        return cli.out();
    }

    ExitCode exitOf(String line) {
        return cli().in("x\n").run(line.split(" ", -1));
    }

    /** The values of a topic, one per line. */
    String values(String topic) {
        return takhin("consume " + topic + " --to end");
    }

    /** Waits until a command prints a line as in {@link #assertRows}. */
    void awaitRow(String line, String row) {
        var last = new AtomicReference<>("");
        POLLING.await(() -> line + " prints " + row + ": " + last.get(), () -> {
            var cli = cli();
            cli.run(line.split(" ", -1));
            last.set(cli.out() + cli.err());
            return hasRow(cli.out(), row);
        });
    }

    static void await(String what, BooleanSupplier condition) {
        POLLING.await(what, condition);
    }

    /** Asserts that each regular expression matches the first words of a line, with single spaces between them. */
    static void assertRows(String text, String... rows) {
        for (var row : rows) {
            assertTrue(hasRow(text, row), () -> "no line \"" + row + "\" in:\n" + text);
        }
    }

    private static boolean hasRow(String text, String row) {
        return text.lines().anyMatch(line -> line.strip().replaceAll(" +", " ").matches(row + "( .*)?"));
    }

    static void assertLacks(String text, String part) {
        assertFalse(text.contains(part), () -> "\"" + part + "\" in: " + text);
    }

    static JsonNode json(String text) throws IOException {
        return new JsonMapper().readTree(text);
    }

    /** The numbers of a closed range, one per line. */
    static String numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(n -> n + "\n").collect(Collectors.joining());
    }
}
