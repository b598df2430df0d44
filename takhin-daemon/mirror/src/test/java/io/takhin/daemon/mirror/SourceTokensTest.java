package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.takhin.common.admin.mirror.MirrorSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SourceTokensTest {

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger status = new AtomicInteger(200);
    private final SourceTokens tokens = new SourceTokens(nanos::get);
    private HttpServer endpoint;

    @BeforeEach
    void start() throws IOException {
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/", exchange -> {
            try (exchange) {
                var body = "{\"access_token\":\"t" + requests.incrementAndGet() + "\"}";
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(status.get(), 0);
                exchange.getResponseBody().write(SourceLogin.utf8(body));
            }
        });
        endpoint.start();
    }

    @AfterEach
    void stop() {
        endpoint.stop(0);
    }

    private String token(String secret) throws IOException {
        var url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/token";
        return tokens.get(
                new MirrorSource.Sasl("OAUTHBEARER", "mirror", secret, url, ""),
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    }

    @Test
    void loginsWithTheSameCredentialsShareATokenForAWhile() throws IOException {
        // Then
        assertEquals("t1", token("a"));
        assertEquals("t1", token("a"));
        assertEquals("t2", token("b"));

        // When
        nanos.addAndGet(SourceTokens.SHARED.toNanos());

        // Then
        assertEquals("t3", token("a"));
    }

    @Test
    void aFailedRequestIsNotRepeatedAtOnce() throws IOException {
        // Given
        status.set(429);
        var failure = assertThrows(IOException.class, () -> token("a"));
        status.set(200);

        // Then
        assertEquals(
                failure.getMessage(),
                assertThrows(IOException.class, () -> token("a")).getMessage());

        // When
        nanos.addAndGet(SourceTokens.SHARED.toNanos());

        // Then
        assertEquals("t2", token("a"));
    }

    @Test
    @Timeout(30)
    void givesUpOnAnEndpointThatSendsItsReplySlowly() throws InterruptedException {
        // Given
        var disconnected = new CountDownLatch(1);
        endpoint.createContext("/slow", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                while (!disconnected.await(20, TimeUnit.MILLISECONDS)) {
                    exchange.getResponseBody().write(' ');
                    exchange.getResponseBody().flush();
                }
            } catch (IOException | InterruptedException e) {
                disconnected.countDown();
            }
        });
        var url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/slow";
        var sasl = new MirrorSource.Sasl("OAUTHBEARER", "mirror", "a", url, "");

        // When
        var failure = assertThrows(
                IOException.class, () -> tokens.get(sasl, System.nanoTime() + TimeUnit.SECONDS.toNanos(2)));

        // Then
        assertEquals("timed out waiting for the token endpoint", failure.getMessage());
        disconnected.await();
    }
}
