package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.admin.ProbeServer;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.port.ClusterView;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeChecksTest {

    @TempDir
    Path directory;

    private final BackendGate backend =
            new BackendGate(() -> new ClusterView.Node(1, "", "127.0.0.1:9092", "127.0.0.1:7070", true, true));
    private final AtomicBoolean closed = new AtomicBoolean();
    private final HttpClient client = HttpClient.newHttpClient();
    private Optional<String> metrics = Optional.empty();
    private NodeFaults faults;
    private NodeChecks checks;
    private ProbeServer server;

    @BeforeEach
    void listen() throws IOException {
        faults = new NodeFaults(directory, 0);
        checks = new NodeChecks(backend, faults, closed::get, () -> metrics);
        server = ProbeServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), checks);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        client.close();
    }

    private String get(String path) throws IOException, InterruptedException {
        return send("GET", path);
    }

    private String send(String method, String path) throws IOException, InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
        var request = HttpRequest.newBuilder(uri)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void aNodeThatStartsIsLiveAndNotReady() throws IOException, InterruptedException {
        // Given
        backend.state("opening metadata");

        // Then
        assertEquals("200 the process is alive\n", get("/livez"));
        assertEquals("503 the node is starting: opening metadata\n", get("/readyz"));
    }

    @Test
    void aNodeIsReadyWhileItServesClients() throws IOException, InterruptedException {
        // Given
        backend.serving();

        // Then
        assertEquals("200 the node serves clients\n", get("/readyz"));
        assertEquals("200 ", send("HEAD", "/readyz"));

        // When
        checks.redirecting(Optional.of("the node knows no leader"));

        // Then
        assertEquals("503 the node knows no leader, so it redirects clients to other nodes\n", get("/readyz"));
        assertEquals("200 the process is alive\n", get("/livez"));

        // When
        checks.redirecting(Optional.empty());
        closed.set(true);

        // Then
        assertEquals("503 the node is stopping\n", get("/readyz"));
    }

    @Test
    void aFailedDiskTakesTheNodeOutOfServiceAndAFatalFaultEndsIt() throws IOException, InterruptedException {
        // Given
        backend.serving();

        // When
        faults.storageFailed("orders-0", new IOException("Input/output error"));

        // Then
        assertEquals("503 I/O error: see takhin health\n", get("/readyz"));
        assertEquals("200 the process is alive\n", get("/livez"));

        // When
        faults.fatal("apply", new IllegalStateException("no"));

        // Then
        assertEquals("503 the process is ending after a fault; see its log\n", get("/livez"));
    }

    @Test
    void deadlockedThreadsMakeTheProcessNotLive() throws IOException, InterruptedException {
        // Given
        var first = new ReentrantLock();
        var second = new ReentrantLock();
        var both = new CyclicBarrier(2);
        var one = Thread.ofPlatform().daemon().start(() -> lock(first, second, both));
        var other = Thread.ofPlatform().daemon().start(() -> lock(second, first, both));
        var threads = ManagementFactory.getThreadMXBean();
        for (int i = 0; i < 1000 && threads.findDeadlockedThreads() == null; i++) {
            LockSupport.parkNanos(10_000_000);
        }

        // Then
        assertEquals("503 2 threads are deadlocked\n", get("/livez"));

        one.interrupt();
        other.interrupt();
        assertTrue(one.join(Duration.ofSeconds(10)) && other.join(Duration.ofSeconds(10)));
    }

    private static void lock(Lock mine, Lock others, CyclicBarrier both) {
        try {
            mine.lockInterruptibly();
            try {
                both.await();
                others.lockInterruptibly();
                others.unlock();
            } finally {
                mine.unlock();
            }
        } catch (Exception e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void metricsAreServedIfTheyAreEnabled() throws IOException, InterruptedException {
        assertEquals("404 set probes.metrics to serve the metrics here\n", get("/metrics"));
        metrics = Optional.of("takhin_ready 1\n");
        assertEquals("200 takhin_ready 1\n", get("/metrics"));
    }

    @Test
    void nothingElseIsServed() throws IOException, InterruptedException {
        assertEquals("404 only /livez and /readyz are served\n", get("/v1"));
        assertEquals("405 only GET and HEAD are served\n", send("POST", "/readyz"));
    }
}
