package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.junit.process.FreePorts;
import io.takhin.junit.process.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Apache Kafka as processes that are brokers and controllers, from the jars of the build. Ids begin at 1. */
final class KafkaCluster implements AutoCloseable {

    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Process> processes = new HashMap<>();

    /**
     * Starts it; clients wait until it is ready.
     *
     * @param listeners further listeners of a single node, each with a leading comma
     * @param more further lines of each configuration
     */
    KafkaCluster(Path directory, int nodes, String listeners, String more) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        for (int n = 0; n < 2 * nodes; n++) {
            ports.add(FreePorts.next());
        }
        var voters = LocalNodes.voters(IntStream.rangeClosed(1, nodes), id -> "127.0.0.1:" + ports.get(nodes + id - 1));
        for (int id = 1; id <= nodes; id++) {
            Files.writeString(
                    config(id),
                    """
                    process.roles=broker,controller
                    node.id=%1$d
                    controller.quorum.voters=%2$s
                    listeners=PLAINTEXT://%3$s,CONTROLLER://127.0.0.1:%4$d%5$s
                    controller.listener.names=CONTROLLER
                    log.dirs=%6$s
                    default.replication.factor=%7$d
                    offsets.topic.replication.factor=%7$d
                    offsets.topic.num.partitions=3
                    transaction.state.log.replication.factor=%7$d
                    transaction.state.log.num.partitions=3
                    transaction.state.log.min.isr=1
                    group.initial.rebalance.delay.ms=0
                    log.cleaner.dedupe.buffer.size=16777216
                    log.cleaner.backoff.ms=1000
                    """.formatted(
                                            id,
                                            voters,
                                            address(id),
                                            ports.get(nodes + id - 1),
                                            listeners,
                                            directory.resolve("data-" + id),
                                            nodes)
                            + more);
            launch(id, "kafka.tools.StorageTool", "format", "-t", "AAAAAAAAAAAAAAAAAAAAAw", "-c");
        }
        for (int id = 1; id <= nodes; id++) {
            assertEquals(0, processes.get(id).waitFor(), Files.readString(log(id)));
            start(id);
        }
    }

    private Path config(int id) {
        return directory.resolve(id + ".properties");
    }

    private Path log(int id) {
        return directory.resolve(id + ".log");
    }

    private void launch(int id, String main, String... words) throws IOException {
        var command = KafkaTool.java("-Xmx400m", main);
        command.addAll(List.of(words));
        command.add(config(id).toString());
        processes.put(
                id,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log(id).toFile())
                        .start());
    }

    void start(int id) throws IOException {
        launch(id, "kafka.Kafka");
    }

    void kill(int id) {
        processes.get(id).destroyForcibly().onExit().join();
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, ports.size() / 2)
                .mapToObj(this::address)
                .collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        processes.keySet().forEach(this::kill);
    }
}
