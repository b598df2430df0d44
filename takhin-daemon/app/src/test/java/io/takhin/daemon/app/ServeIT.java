package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.takhin.common.Pause;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.app.directory.DirectoryFormat;
import io.takhin.daemon.app.directory.StandaloneFiles;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.net.RawClient;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The complete daemon in separate processes: start, shutdown by signals, and restart with all acknowledged records. */
@Tag("long")
class ServeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @TempDir
    private static Path sharedDirectory;

    /** The node of the tests that neither stop nor configure theirs. Only one of them writes records. */
    @AutoClose
    private static ProcessCluster shared;

    @BeforeAll
    static void start() throws IOException {
        shared = ProcessCluster.startSingle(
                sharedDirectory.resolve("data"), Map.of("TAKHIN_PROBES_LISTEN", "127.0.0.1:0"));
    }

    private static ByteBuffer batch(String value) {
        return MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(System.currentTimeMillis(), null, value.getBytes(StandardCharsets.UTF_8)))
                .buffer();
    }

    /** Produces records one by one; returns the number of acknowledged ones. */
    private static int produce(ProcessCluster daemon, String... values) {
        var acked = new AtomicInteger();
        var listener = new ProduceStream.Listener() {
            @Override
            public void acked(ProduceMessage.Acked ack) {
                acked.incrementAndGet();
            }

            @Override
            public void failed(long ticket, AdminError error) {
                throw new AssertionError(error.message());
            }

            @Override
            public void lost(AdminError error) {
                throw new AssertionError(error.message());
            }
        };
        try (var client = daemon.client(1);
                var stream = client.produce(new ProduceOpen("orders", true, null), listener, TIMEOUT)) {
            for (int i = 0; i < values.length; i++) {
                stream.send(i, 0, batch(values[i]));
            }
            stream.finish(TIMEOUT);
        }
        return acked.get();
    }

    private static List<String> consume(ProcessCluster daemon) {
        var request = new ConsumeRequest(List.of("orders"), List.of(), OffsetSpec.START, OffsetSpec.END, false, false);
        var values = new ArrayList<String>();
        try (var client = daemon.client(1);
                var stream = client.consume(request, TIMEOUT)) {
            for (var frame = stream.next(TIMEOUT); frame.isPresent(); frame = stream.next(TIMEOUT)) {
                MemoryRecords.readableRecords(frame.get().batches())
                        .records()
                        .forEach(record -> values.add(
                                StandardCharsets.UTF_8.decode(record.value()).toString()));
            }
        }
        return values;
    }

    @Test
    void anOnlyNodeKeepsItsConnectionsOverAPause() throws Exception {
        try (var daemon = ProcessCluster.startClusterOfOne(directory.resolve("data"), Map.of());
                var client = new RawClient(Endpoint.parse(daemon.kafka(1)).port())) {
            // Given
            client.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData(), 0);
            client.receive();

            // When
            daemon.signal(1, "STOP");
            Pause.of(Duration.ofSeconds(3));
            daemon.signal(1, "CONT");
            Pause.of(Duration.ofSeconds(2));
            client.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData(), 1);

            // Then
            assertEquals(1, client.receive().getInt());
        }
    }

    @Test
    void dropsAChangeThatTimedOutWhileTheNodeWasPaused() throws Exception {
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"))) {
            // Given
            var create = new TopicCreate.Request("late", 1, 1, Map.of(), false, false);
            daemon.signal(1, "STOP");
            var failure = assertThrows(
                    TakhinException.class,
                    () -> daemon.call(1, AdminMethods.TOPIC_CREATE, create, Duration.ofSeconds(1)));
            assertEquals(Applied.UNKNOWN, failure.error().applied());

            // When
            daemon.signal(1, "CONT");

            // Then
            daemon.await("the request is dropped", () -> daemon.log(1).contains("its client has gone"));
            assertEquals(
                    List.of(),
                    daemon.call(1, AdminMethods.TOPIC_LIST, new TopicList.Request(false))
                            .topics());
        }
    }

    @Test
    void endsInOrderOnSigtermAndComesBackWithItsRecords() throws IOException, InterruptedException {
        // Given
        var data = directory.resolve("data");
        String cluster;
        try (var daemon = ProcessCluster.startSingle(data)) {
            cluster = daemon.ready().clusterId();
            assertEquals(2, produce(daemon, "a", "b"));

            // When
            int code = daemon.terminate(1, "TERM");

            // Then
            assertEquals(143, code);
            assertTrue(daemon.log(1).contains("\"closed\""), daemon.log(1));
            assertTrue(Files.exists(data.resolve("meta/CLEAN")), "no mark of an orderly end");
        }
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
        try (var daemon = ProcessCluster.startSingle(data)) {
            assertEquals(cluster, daemon.ready().clusterId());
            assertEquals(List.of("a", "b"), consume(daemon));
            assertEquals(130, daemon.terminate(1, "INT"));
        }
    }

    @Test
    void endsSoonWhileARecordIsWaitedFor() throws IOException, InterruptedException {
        // Given
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"))) {
            produce(daemon, "a");
            var follow = new ConsumeRequest(List.of("orders"), List.of(), OffsetSpec.END, null, false, false);
            try (var client = daemon.client(1);
                    var stream = client.consume(follow, TIMEOUT)) {

                // When
                int code = daemon.terminate(1, "TERM");

                // Then
                assertEquals(143, code);
                assertThrows(TakhinException.class, () -> stream.next(TIMEOUT));
                assertTrue(daemon.log(1).contains("\"closed\""), daemon.log(1));
            }
        }
    }

    @Test
    void comesBackAfterKillNineWithWhatWasAcknowledged() throws IOException, InterruptedException {
        // Given
        var data = directory.resolve("data");
        try (var daemon = ProcessCluster.startSingle(data)) {
            assertEquals(3, produce(daemon, "a", "b", "c"));

            // When
            int code = daemon.terminate(1, "KILL");

            // Then
            assertEquals(137, code);
        }
        try (var daemon = ProcessCluster.startSingle(data)) {
            assertEquals(List.of("a", "b", "c"), consume(daemon));
        }
    }

    private static KafkaProducer<String, String> producer(ProcessCluster daemon, Map<String, Object> more) {
        var config = new HashMap<>(more);
        config.put("bootstrap.servers", daemon.kafka(1));
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** The values of all records, from as many requests as it takes. */
    private static List<String> values(RecordRead.Reply first, Function<RecordRead.Reply, RecordRead.Reply> next) {
        var values = new ArrayList<String>();
        var reply = first;
        while (true) {
            reply.records()
                    .forEach(found ->
                            values.add(Objects.requireNonNull(found.value()).text()));
            if (!reply.more()) {
                return values;
            }
            reply = next.apply(reply);
        }
    }

    /** A schema registry with a login, where every schema is a string in Avro. */
    private static HttpServer registry() throws IOException {
        var registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/schemas/ids/", exchange -> {
            var login = "Basic " + Base64.getEncoder().encodeToString("user:secret".getBytes(StandardCharsets.UTF_8));
            boolean known = login.equals(exchange.getRequestHeaders().getFirst("Authorization"));
            var reply = "{\"schema\": \"\\\"string\\\"\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(known ? 200 : 401, reply.length);
            exchange.getResponseBody().write(reply);
            exchange.close();
        });
        registry.start();
        return registry;
    }

    @Test
    void showsValuesThatTheSchemaRegistryDecodes() throws Exception {
        // Given
        var login = directory.resolve("login");
        Files.writeString(login, "user:secret\n");
        Files.setPosixFilePermissions(login, PosixFilePermissions.fromString("rw-------"));
        var registry = registry();
        var page = Map.of(
                "TAKHIN_UI_SCHEMA_REGISTRY",
                "http://127.0.0.1:" + registry.getAddress().getPort(),
                "TAKHIN_UI_SCHEMA_REGISTRY_LOGIN_FILE",
                login.toString());
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"), page);
                var client = daemon.client(1)) {
            produce(daemon, "\0\0\0\0\7\4hi");
            var request = new RecordRead.Request("orders", List.of(), null, List.of(), 0, null, 0, null, null);

            // When
            RecordRead.Content value;
            do {
                // While the libraries are loaded, the value may be shown as it is.
                var reply = client.call(AdminMethods.RECORD_READ, request, TIMEOUT);
                value = Objects.requireNonNull(reply.records().getFirst().value());
            } while (value.schema() == null);

            // Then
            assertEquals(new RecordRead.Content(RecordRead.Form.JSON, "\"hi\"", 8, 7, false), value);
        } finally {
            registry.stop(0);
        }
    }

    @Test
    void findsTheCommittedRecordsWithAKeyAndFollowsThem() throws Exception {
        try (var client = shared.client(1);
                var transactional = producer(shared, Map.of("transactional.id", "t", "compression.type", "lz4"))) {
            // Given
            for (var type : List.of("gzip", "snappy", "zstd")) {
                try (var producer = producer(shared, Map.of("compression.type", type))) {
                    producer.send(new ProducerRecord<>("orders", 0, "key", type))
                            .get();
                }
            }
            transactional.initTransactions();
            transactional.beginTransaction();
            var _ = transactional.send(new ProducerRecord<>("orders", 0, "key", "aborted"));
            transactional.flush();
            transactional.abortTransaction();
            try (var producer = producer(shared, Map.of("compression.type", "zstd"))) {
                for (int i = 0; i < 80; i++) {
                    var _ = producer.send(new ProducerRecord<>("orders", 0, "other", " ".repeat(900_000)));
                }
            }
            transactional.beginTransaction();
            var _ = transactional.send(new ProducerRecord<>("orders", 0, "key", "open"));
            transactional.flush();
            var requests = new AtomicInteger();
            var request =
                    new RecordRead.Request("orders", List.of(0), OffsetSpec.START, List.of(), 0, "key", 0, null, null);

            // When
            var last = new AtomicReference<>(client.call(AdminMethods.RECORD_READ, request, TIMEOUT));
            var found = values(last.get(), reply -> {
                requests.incrementAndGet();
                last.set(client.call(AdminMethods.RECORD_READ, request.at(reply.positions()), TIMEOUT));
                return last.get();
            });
            var commit = CompletableFuture.runAsync(transactional::commitTransaction);
            var follow = new RecordRead.Request("orders", List.of(), null, List.of(), 0, "key", 10_000, null, null);
            var next = last.get();
            while (next.records().isEmpty()) {
                next = client.call(AdminMethods.RECORD_READ, follow.at(next.positions()), TIMEOUT);
            }
            commit.get(1, TimeUnit.MINUTES);

            // Then
            assertEquals(List.of("gzip", "snappy", "zstd"), found);
            assertEquals(1, requests.get());
            assertEquals(List.of("open"), values(next, reply -> reply));
        }
    }

    @Test
    void refusesASecondProcessOnTheSameDirectory() {
        // Given
        var data = sharedDirectory.resolve("data");
        try (var client = shared.client(1)) {

            // When
            var second = runToEnd("--data-dir", data.toString(), "--admin", "127.0.0.1:0");

            // Then
            assertEquals(4, second.code());
            assertTrue(
                    second.log().contains("data directory " + data + " is in use by process " + shared.pid(1)),
                    second.log());
            assertTrue(client.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT)
                    .problems()
                    .isEmpty());
        }
    }

    @Test
    void refusesToStartWithoutItsCommandLog() throws IOException, InterruptedException {
        // Given
        var data = directory.resolve("data");
        Files.createDirectories(data.resolve("meta"));
        DirectoryFormat.mark(data);
        Files.createFile(StandaloneFiles.syncedOffsets(data));

        // When
        var refused = runToEnd("--data-dir", data.toString(), "--admin", "127.0.0.1:0", "--kafka", "127.0.0.1:0");

        // Then
        assertEquals(1, refused.code());
        assertTrue(refused.log().contains("has lost all commands"), refused.log());
    }

    @Test
    void namesADamagedIdentityAsTheProblem() throws IOException, InterruptedException {
        // Given
        var data = Files.createDirectory(directory.resolve("data"));
        DirectoryFormat.mark(data);
        var identity = Files.writeString(data.resolve("node.json"), "{\"nodeId\":1,\"cl");

        // When
        var refused = runToEnd("--data-dir", data.toString(), "--admin", "127.0.0.1:0");

        // Then
        assertEquals(1, refused.code());
        assertTrue(refused.log().contains("can't be opened: " + identity + " and its copy are damaged"), refused.log());
    }

    @Test
    void refusesAnAddressThatIsTakenAndAConfigurationThatMakesNoSense() throws IOException {
        // When
        var taken = runToEnd(
                "--data-dir",
                directory.resolve("other").toString(),
                "--kafka",
                "127.0.0.1:0",
                "--admin",
                shared.admin(1));
        var nonsense = runToEnd("--id", "x");
        var voters = runToEnd(
                "--data-dir",
                directory.resolve("third").toString(),
                "--admin",
                "127.0.0.1:0",
                "--kafka",
                "127.0.0.1:0",
                "--id",
                "3",
                "--initial-voters",
                "1@127.0.0.1:7001,2@127.0.0.1:7002");
        var unusable = runToEnd("--data-dir", "/proc/none", "--admin", "127.0.0.1:0");
        var fourth = directory.resolve("fourth");
        Files.writeString(Files.createDirectories(fourth.resolve("tls")).resolve("identity.json"), "no certificate");
        DirectoryFormat.mark(fourth);
        var damaged = runToEnd("--data-dir", fourth.toString(), "--admin", "127.0.0.1:0");

        // Then
        assertEquals(4, taken.code());
        assertTrue(taken.log().contains("can't listen on " + shared.admin(1)), taken.log());
        assertEquals(2, nonsense.code());
        assertTrue(nonsense.log().contains("node.id: \"x\" is not an integer (--id)"), nonsense.log());
        assertEquals(2, voters.code());
        assertTrue(voters.log().contains("does not include this node, 3"), voters.log());
        assertEquals(1, unusable.code());
        assertTrue(unusable.log().contains("data directory /proc/none can't be used"), unusable.log());
        assertEquals(1, damaged.code());
        assertTrue(damaged.log().contains(fourth + " can't be opened"), damaged.log());
    }

    @Test
    void servesKafkaClientsFromTheMomentItReportsThatItIsReady() throws IOException, InterruptedException {
        // Given
        int kafka = FreePorts.next();
        var admin = "127.0.0.1:" + FreePorts.next();
        var flags = List.of(
                "--data-dir", directory.resolve("data").toString(), "--admin", admin, "--kafka", "127.0.0.1:" + kafka);
        var apiVersions = new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};
        try (var daemon = new ProcessCluster(directory, 1);
                var client = new HttpAdminClient(List.of(Endpoint.parse(admin)))) {
            daemon.launch(1, flags);

            // When
            while (!isReady(client)) {
                assertTrue(daemon.isAlive(1), () -> "it ended: " + daemon.log(1));
            }
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), kafka)) {
                socket.getOutputStream().write(apiVersions);

                // Then
                assertEquals(4, socket.getInputStream().readNBytes(4).length);
            }
        }
    }

    private record Ended(int code, String log) {}

    /** Starts a daemon that is expected to exit. */
    private Ended runToEnd(String... flags) {
        try (var daemon = new ProcessCluster(directory, 1)) {
            daemon.launch(1, List.of(flags));
            return new Ended(daemon.exit(1), daemon.logOfRun(1));
        }
    }

    private static boolean isReady(HttpAdminClient client) {
        try {
            return client.call(AdminMethods.HEALTH, new Health.Request(), TIMEOUT)
                    .ready();
        } catch (TakhinException e) {
            return false; // not listening yet
        }
    }

    @Test
    void reportsWhereItIsReached() throws IOException, InterruptedException {
        try (var client = shared.client(1);
                var http = HttpClient.newHttpClient()) {
            // When
            var info = client.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), TIMEOUT);

            // Then
            assertEquals(shared.admin(1), info.nodes().getFirst().admin());
            assertEquals(shared.ready().clusterId(), info.clusterId());
            assertEquals(shared.ready().version(), info.version());
            assertTrue(info.ready());
            var probes = Pattern.compile("\"address\":\"(127[0-9.:]+)\"").matcher(shared.log(1));
            assertTrue(probes.find(), shared.log(1));
            var ready = HttpRequest.newBuilder(URI.create("http://" + probes.group(1) + "/readyz"))
                    .build();
            assertEquals(
                    200,
                    http.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
    }
}
