package io.takhin.daemon.resilience;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.daemon.JavaCommand;
import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two addresses open more connections than a node has file descriptors, and never finish what they send, at each port
 * of the node. All clients at another address are served in time, and the node needs no more memory afterwards. Runs
 * for 15 s, or {@code -Dtakhin.hostile=SECONDS}.
 */
@Tag("soak")
class HostileConnectionsIT {

    private static final String TOPIC = "orders";
    private static final int FILES_MAX = 1500;
    private static final Duration BOUND = Duration.ofSeconds(10);
    private static final long PAUSE_NANOS = 500_000_000;

    /** Without it, the attackers would use all cores to connect. */
    private static final long CONNECT_PAUSE_NANOS = 1_000_000_000;

    /** On Linux, all of 127.0.0.0/8 is local. */
    private static final byte[] MANY = {127, 0, 0, 2};

    private static final byte[] FEW = {127, 0, 0, 3};

    private static final int CONNECT_MS = 1000;
    private static final int SESSION_MS = 6000;

    /** What the producer and compiled code may need more after a while. */
    private static final long MORE_HEAP_BYTES = 16 << 20;

    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** Connections that each send some bytes, and others again and again. */
    private record Attack(byte[] address, int port, int connections, byte[] first, byte[] again) {}

    private static List<Attack> attacks(int raft, int kafka, int admin, int probes) {
        var nothing = new byte[0];
        var tls = HexFormat.of().parseHex("16030101000100");
        var attacks = new ArrayList<Attack>();
        for (int port : List.of(raft, kafka, admin, probes)) {
            attacks.add(new Attack(MANY, port, port == kafka ? 1000 : 300, nothing, nothing));
            attacks.add(new Attack(FEW, port, 20, tls, nothing));
            attacks.add(new Attack(FEW, port, 20, nothing, new byte[1]));
        }
        attacks.add(new Attack(FEW, kafka, 60, join(900_000), nothing));
        attacks.add(new Attack(FEW, kafka, 20, join(4_000_000), nothing));
        var chunk = ascii("1000\r\n" + "x".repeat(0x1000) + "\r\n");
        for (int port : List.of(admin, probes)) {
            attacks.add(new Attack(FEW, port, 10, ascii("GET /metrics HTTP/1.1\r\n"), ascii("a: b\r\n".repeat(100))));
            attacks.add(new Attack(FEW, port, 10, ascii("GET /livez HTTP/1.1\r\na: "), ascii("b".repeat(1000))));
            attacks.add(new Attack(
                    FEW, port, 10, ascii("POST /metrics HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"), chunk));
        }
        return attacks;
    }

    /** A member of a consumer group, which waits for other members. */
    private static byte[] join(int metadataBytes) {
        var protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[metadataBytes]));
        var data = new JoinGroupRequestData()
                .setGroupId("g")
                .setProtocolType("consumer")
                .setSessionTimeoutMs(SESSION_MS)
                .setRebalanceTimeoutMs(SESSION_MS)
                .setProtocols(protocols);
        var header = new RequestHeader(ApiKeys.JOIN_GROUP, (short) 3, "hostile", 1);
        var body = RequestUtils.serialize(header.data(), header.headerVersion(), data, (short) 3);
        return ByteBuffer.allocate(4 + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void servesTheClientsOfOtherAddressesInTime() throws Exception {
        int probes = FreePorts.next();
        var program = new ArrayList<>(List.of("env", "TAKHIN_PROBES_LISTEN=127.0.0.1:" + probes));
        program.addAll(List.of("bash", "-c", "ulimit -n " + FILES_MAX + " && exec \"$@\"", "serve"));
        program.addAll(JavaCommand.ofNode(ServeMain.class, "-Xmx384m"));
        try (var cluster = ProcessCluster.startWithLinks(directory, 1, program);
                var admin = cluster.client(1)) {
            // Given
            admin.call(AdminMethods.TOPIC_CREATE, new TopicCreate.Request(TOPIC, 1, 1, Map.of(), false, false), BOUND);
            createGroup(cluster.bootstrap());
            var ports = cluster.ports(1);
            var producer = new NumberedProducer("p", TOPIC, 1, cluster.bootstrap());
            cluster.await("records", () -> !producer.acknowledged().isEmpty());
            producer.takeLongestGapMs();
            long heapBytes = LiveHeap.bytes(cluster.pid(1));

            // When
            var stop = new AtomicBoolean();
            var attackers = new ArrayList<Thread>();
            for (var attack : attacks(ports.raft(), ports.kafka(), ports.admin(), probes)) {
                for (int i = 0; i < attack.connections; i++) {
                    attackers.add(Thread.ofVirtual().start(() -> run(attack, stop)));
                }
            }
            long endNs = System.nanoTime()
                    + Duration.ofSeconds(Long.getLong("takhin.hostile", 15)).toNanos();
            long slowestNs = 0;
            while (System.nanoTime() < endNs) {
                long startNs = System.nanoTime();
                admin.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), BOUND);
                try (var client = new RawClient(ports.kafka())) {
                    client.send(new ApiVersionsRequest.Builder().build((short) 3), 7);
                    assertEquals(7, client.receive().getInt());
                }
                assertEquals(200, probe(probes));
                slowestNs = Math.max(slowestNs, System.nanoTime() - startNs);
            }
            stop.set(true);
            for (var socket : open) {
                socket.close();
            }
            for (var attacker : attackers) {
                assertTrue(attacker.join(Duration.ofSeconds(30)));
            }

            // Then
            long gapMs = producer.takeLongestGapMs();
            cluster.await("the heap is as before", () -> LiveHeap.bytes(cluster.pid(1)) < heapBytes + MORE_HEAP_BYTES);
            producer.close();
            assertEquals(List.of(), List.copyOf(producer.failures()));
            assertTrue(cluster.isAlive(1), () -> cluster.tail(1));
            assertTrue(slowestNs < BOUND.toNanos(), "all ports: " + slowestNs / 1_000_000 + " ms");
            assertTrue(gapMs < BOUND.toMillis(), "producer: " + gapMs + " ms");
        }
    }

    /** Creates the coordinator's topic. */
    private static void createGroup(String bootstrap) throws Exception {
        try (var kafka = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            kafka.alterConsumerGroupOffsets("h", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
    }

    private static int probe(int port) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/livez").toURL().openConnection();
        connection.setConnectTimeout((int) BOUND.toMillis());
        connection.setReadTimeout((int) BOUND.toMillis());
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    /** Connects again a second after the node closed the connection. */
    private void run(Attack attack, AtomicBoolean stop) {
        while (!stop.get()) {
            try (var socket = new Socket()) {
                open.add(socket);
                socket.bind(new InetSocketAddress(InetAddress.getByAddress(attack.address), 0));
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), attack.port), CONNECT_MS);
                socket.setSoTimeout(1);
                socket.getOutputStream().write(attack.first);
                while (!stop.get() && isOpen(socket)) {
                    socket.getOutputStream().write(attack.again);
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (IOException e) {
                // Rejected or closed by the node, as expected.
            }
            LockSupport.parkNanos(CONNECT_PAUSE_NANOS);
        }
    }

    private static boolean isOpen(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read(new byte[1 << 10]) >= 0;
        } catch (SocketTimeoutException e) {
            return true;
        }
    }
}
