package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.net.BytePool;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {

    private final RequestMemory memory = new RequestMemory(1 << 20, new BytePool("large", 1 << 20));

    private static void fill(ConnectionLimits limits, int connections) {
        for (int i = 0; i < connections; i++) {
            limits.acquire(InetAddress.ofLiteral("10.0.0.1"), () -> {}).ifPresent(slot -> slot.idle(false));
        }
    }

    @Test
    void reportsARefusalForSomeSeconds() {
        // Given
        var limits = new ConnectionLimits(100, 2, 100, memory);
        fill(limits, 2);
        assertEquals(Optional.empty(), limits.refusal(System.nanoTime()));
        // When
        long nowNanos = System.nanoTime();
        fill(limits, 1);
        // Then
        assertEquals(
                Optional.of("connections of Kafka clients from 10.0.0.1 are refused at the limit of 2 for one address;"
                        + " look for a client that leaks connections, or raise kafka.maxConnectionsPerAddress"),
                limits.refusal(nowNanos));
        assertEquals(Optional.empty(), limits.refusal(System.nanoTime() + TimeUnit.SECONDS.toNanos(13)));
    }

    @Test
    void namesTheAddressWithTheMostConnectionsAtTheTotalLimit() {
        // Given
        var limits = new ConnectionLimits(3, 100, 100, memory);
        fill(limits, 2);
        limits.acquire(InetAddress.ofLiteral("10.0.0.2"), () -> {})
                .orElseThrow()
                .idle(false);
        // When
        long nowNanos = System.nanoTime();
        var _ = limits.acquire(InetAddress.ofLiteral("10.0.0.3"), () -> {});
        // Then
        assertEquals(
                "connections of Kafka clients from 10.0.0.3 are refused at the limit of 3 in total (10.0.0.1 has 2)",
                limits.refusal(nowNanos).orElseThrow().replaceFirst(";.*", ""));
    }

    @Test
    void namesTheLimitOfTheProcessIfItIsTheLowerOne() {
        // Given
        var limits = new ConnectionLimits(100, 100, 4, memory);
        // When
        long nowNanos = System.nanoTime();
        fill(limits, 3);
        // Then
        assertEquals(
                "the process's limit of open files, and with TLS its heap",
                limits.refusal(nowNanos).orElseThrow().replaceFirst(".* raise ", ""));
    }
}
