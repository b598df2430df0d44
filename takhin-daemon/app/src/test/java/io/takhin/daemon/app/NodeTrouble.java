package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserLogin;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Causes the problems that alerts report, on the nodes of a cluster. */
final class NodeTrouble implements AutoCloseable {

    private static final int CONNECTIONS_MAX = 50;
    private static final int CONNECTIONS = 45;

    /** Maximum size of a request of the admin RPC; while it is received, it counts as sixteen times as much. */
    private static final int BODY_BYTES = 1 << 20;

    private final ProcessCluster cluster;
    private final List<Socket> sockets = new ArrayList<>();
    private KafkaProducer<byte[], byte[]> producer;
    private ScriptedSource source;

    NodeTrouble(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts three nodes with certificates that expire soon and few connections. The disk of the second one is full.
     */
    void start() throws IOException {
        cluster.set("TAKHIN_SECURITY_CERTIFICATE_VALIDITY", "10d");
        cluster.set("TAKHIN_KAFKA_MAX_CONNECTIONS", String.valueOf(CONNECTIONS_MAX));
        cluster.startAgain(1, 1, 2, 3);
        cluster.startAgain(3, 1, 2, 3);
        cluster.set("TAKHIN_STORAGE_FREE_SPACE_RESERVE", "1000TiB");
        cluster.startAgain(2, 1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            cluster.awaitReady(id);
        }
        source = new ScriptedSource("mirrored", 1, Map.of(), (_, _) -> new byte[0]);
        new MirrorRig(cluster).create(MirrorRig.plain(source.address()), "none");
    }

    /** Causes what needs a running cluster, and ends the third node. */
    void cause() throws IOException, InterruptedException {
        // The client probe can't write its file.
        Files.createDirectory(cluster.data(1).resolve("logs").resolve(".probe"));
        source.close();
        damageRecord();
        var refused = assertThrows(
                TakhinException.class,
                () -> cluster.call(1, SecurityMethods.LOGIN, new UserLogin.Request("nobody", "guessed")));
        assertEquals(ErrorCode.UNAUTHENTICATED, refused.error().code(), refused.getMessage());
        exhaustMemory();
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.kafka(1),
                        "max.request.size",
                        4 << 20,
                        "max.block.ms",
                        500,
                        "enable.idempotence",
                        false),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        cluster.await("the producer knows the topic", this::knowsTopic);
        limitFiles();
        for (int i = 0; i < CONNECTIONS; i++) {
            connect(cluster.kafka(2));
        }
        cluster.kill(3);
    }

    /** Changes the first record of a replica, and reads it until the node has repaired it from another one. */
    private void damageRecord() throws IOException {
        try (var found = Files.walk(cluster.data(1).resolve("logs"), 3)) {
            var segment = found.filter(path -> path.endsWith(Path.of("orders-0", "00000000000000000000.log")))
                    .findFirst()
                    .orElseThrow();
            try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(1), DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
            }
        }
        var request = new ConsumeRequest(List.of("orders"), List.of(), OffsetSpec.START, OffsetSpec.END, false, false);
        try (var client = cluster.client(1)) {
            cluster.await("node 1 repairs a replica", () -> {
                try (var stream = client.consume(request, ProcessCluster.AWAIT_TIMEOUT)) {
                    stream.next(ProcessCluster.AWAIT_TIMEOUT);
                } catch (TakhinException offline) {
                    // Until it is repaired.
                }
                return cluster.health(1).problems().stream()
                        .anyMatch(reason -> reason.code().equals("replica-repaired"));
            });
        }
    }

    private boolean knowsTopic() {
        try {
            return !producer.partitionsFor("orders").isEmpty();
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Sends records of which most are too large. */
    void send() {
        var _ = producer.send(new ProducerRecord<>("orders", new byte[0]));
        for (int i = 0; i < 5; i++) {
            var _ = producer.send(new ProducerRecord<>("orders", new byte[2 << 20]));
        }
    }

    /** Sends requests that never end. */
    private void exhaustMemory() throws IOException {
        for (int i = 0; i < 4; i++) {
            var out = connect(cluster.admin(1)).getOutputStream();
            out.write(("POST /v1/health HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
                            + "Content-Length: " + BODY_BYTES + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(new byte[BODY_BYTES - 1]);
        }
    }

    private Socket connect(String address) throws IOException {
        int colon = address.indexOf(':');
        var socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        sockets.add(socket);
        return socket;
    }

    /** Leaves descriptors for the following connections and twenty more. */
    private void limitFiles() throws IOException, InterruptedException {
        long pid = cluster.pid(2);
        try (var files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            var limit = "--nofile=" + (files.count() + CONNECTIONS + 20) + ":";
            assertEquals(
                    0,
                    new ProcessBuilder("prlimit", "--pid=" + pid, limit).start().waitFor());
        }
    }

    /** Starts the third node again, with a file in the place of a replica's log. */
    void damageLog() throws IOException {
        try (var found = Files.walk(cluster.data(3).resolve("logs"), 2)) {
            for (var log : found.filter(path -> path.endsWith("orders-0")).toList()) {
                DurableFiles.deleteTree(log);
                Files.createFile(log);
            }
        }
        cluster.start(3);
    }

    @Override
    public void close() throws IOException {
        if (source != null) {
            source.close();
        }
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        for (var socket : sockets) {
            socket.close();
        }
    }
}
