package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Apache Kafka as a single process that is broker and controller, from the jars of the build. */
final class KafkaBroker implements AutoCloseable {
    private static final long FORMAT_SECONDS = 120;

    private final Process process;
    private final int port;

    private KafkaBroker(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts it with Kafka's defaults, apart from what a single broker needs. Clients wait until it is ready. */
    static KafkaBroker start(Path directory, String heap) throws IOException, InterruptedException {
        int port = FreePorts.next();
        int controller = FreePorts.next();
        var config = Files.writeString(directory.resolve("server.properties"), """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:%d
            listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
            controller.listener.names=CONTROLLER
            log.dirs=%s
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.cleaner.dedupe.buffer.size=16777216
            """.formatted(
                                controller, port, controller, directory.resolve("kafka")))
                .toString();
        var log = directory.resolve("kafka.log");
        var format =
                launch(log, heap, "kafka.tools.StorageTool", "format", "-t", "AAAAAAAAAAAAAAAAAAAAAw", "-c", config);
        assertTrue(format.waitFor(FORMAT_SECONDS, TimeUnit.SECONDS), "formatting hangs");
        assertEquals(0, format.exitValue(), Files.readString(log));
        return new KafkaBroker(launch(log, heap, "kafka.Kafka", config), port);
    }

    private static Process launch(Path log, String heap, String main, String... arguments) throws IOException {
        var command = KafkaTool.java(heap, main);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
