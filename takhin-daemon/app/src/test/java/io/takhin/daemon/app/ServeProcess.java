package io.takhin.daemon.app;

import io.takhin.common.Pause;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.JavaCommand;
import io.takhin.junit.process.ChildProcesses;
import io.takhin.junit.process.FreePorts;
import io.takhin.testing.JavaProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;

/** A daemon in a separate process. */
final class ServeProcess implements AutoCloseable {

    private static final long END_TIMEOUT_S = 60;
    private static final Map<Path, String> RAFT_ADDRESSES = new ConcurrentHashMap<>();

    private final Process process;
    private final Path log;
    private final ReadyLine ready;

    private ServeProcess(Process process, Path log, ReadyLine ready) {
        this.process = process;
        this.log = log;
        this.ready = ready;
    }

    /** Starts a standalone daemon in a directory and waits until it is ready. */
    static ServeProcess start(Path data) throws IOException {
        return start(data, Map.of());
    }

    /** Starts a daemon with these environment variables and further flags. */
    static ServeProcess start(Path data, Map<String, String> environment, String... more) throws IOException {
        return start(command(List.of()), data, environment, more);
    }

    /** The same with a command that takes the flags of {@code takhin serve}. */
    static ServeProcess start(List<String> program, Path data, Map<String, String> environment, String... more)
            throws IOException {
        var log = Files.createTempFile("takhin-serve-", ".log");
        var flags = new ArrayList<>(
                List.of("--data-dir", data.toString(), "--admin", "127.0.0.1:0", "--kafka", "127.0.0.1:0"));
        flags.addAll(List.of(more));
        flags.addAll(0, JavaProcess.forNode(1, program));
        var process = ChildProcesses.start(flags, environment, Redirect.PIPE, log);
        var line = JavaProcess.readyLine(process, log);
        var ready = RecordJson.read(line.getBytes(StandardCharsets.UTF_8), ReadyLine.class, RecordJson.Unknown.REFUSE);
        return new ServeProcess(process, log, ready);
    }

    /** Starts a Raft cluster of one node, as the packages do. A directory keeps its Raft address over restarts. */
    static ServeProcess startClusterOfOne(Path data, Map<String, String> environment) throws IOException {
        var unused = "127.0.0.1:" + FreePorts.next();
        var raft = RAFT_ADDRESSES.computeIfAbsent(data, _ -> unused);
        return start(data, environment, "--id", "1", "--raft", raft, "--initial-voters", "1@" + raft);
    }

    /** Starts a daemon that is expected to exit; returns its exit code and log. */
    static Ended runToEnd(String... flags) throws IOException, InterruptedException {
        var log = Files.createTempFile("takhin-serve-", ".log");
        try {
            var process = launch(log, Map.of(), flags);
            Assertions.assertTrue(process.waitFor(END_TIMEOUT_S, TimeUnit.SECONDS), "it did not end");
            return new Ended(process.exitValue(), Files.readString(log));
        } finally {
            Files.delete(log);
        }
    }

    /** The result of a process. */
    record Ended(int code, String log) {}

    private static Process launch(Path log, Map<String, String> environment, String... flags) throws IOException {
        return launch(log, environment, List.of(flags));
    }

    /** Starts a daemon without waiting; appends its log to a file. */
    static Process launch(Path log, Map<String, String> environment, List<String> flags) throws IOException {
        return ChildProcesses.start(JavaProcess.forNode(1, command(flags)), environment, Redirect.PIPE, log);
    }

    /** The command that runs a daemon with these flags. */
    static List<String> command(List<String> flags) {
        var command = JavaCommand.ofNode(ServeMain.class, "-Xmx512m");
        command.addAll(flags);
        return command;
    }

    HttpAdminClient client() {
        return new HttpAdminClient(List.of(Endpoint.parse(ready.admin())));
    }

    ReadyLine ready() {
        return ready;
    }

    long pid() {
        return process.pid();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    void pause(Duration time) throws IOException, InterruptedException {
        ChildProcesses.signal(process, "STOP");
        Pause.of(time);
        ChildProcesses.signal(process, "CONT");
    }

    /** Sends a signal and returns the exit code. */
    int signal(String name) throws IOException, InterruptedException {
        ChildProcesses.signal(process, name);
        Assertions.assertTrue(process.waitFor(END_TIMEOUT_S, TimeUnit.SECONDS), "it did not end");
        return process.exitValue();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Files.deleteIfExists(log);
    }
}
