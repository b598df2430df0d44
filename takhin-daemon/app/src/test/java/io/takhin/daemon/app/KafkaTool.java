package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Kafka's command line tools, each in a separate process with the options of its script. */
final class KafkaTool {

    private static final long TOOL_SECONDS = 90;

    /** Additional jars of the tools, copied by the build. */
    private static final Path JARS = Path.of("target", "kafka-tools", "*");

    private KafkaTool() {}

    /** The exit code and output of a tool. */
    record Ended(int code, String text) {}

    /** Runs a tool with the address, these words and this input; files are written to the directory. */
    static Ended run(Path directory, String bootstrap, String input, String tool, String... words)
            throws IOException, InterruptedException {
        var out = Files.createTempFile(directory, "out", ".txt");
        var in = Files.writeString(Files.createTempFile(directory, "in", ".txt"), input);
        var command = java("-Xmx512m", tool);
        command.addAll(List.of("--bootstrap-server", bootstrap));
        command.addAll(List.of(words));
        var process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        assertTrue(process.waitFor(TOOL_SECONDS, TimeUnit.SECONDS), tool + " hangs");
        return new Ended(process.exitValue(), Files.readString(out, StandardCharsets.UTF_8));
    }

    /** The start of a command line that runs a class of Kafka, with an option for the size of its heap. */
    static List<String> java(String heap, String main) {
        // With the default size of the metaspace, loading classes causes several full collections.
        return new ArrayList<>(JavaCommand.ofLibrary(JARS, main, heap, "-XX:MetaspaceSize=128m"));
    }
}
