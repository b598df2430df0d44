package io.takhin.daemon.kafka.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.net.BytePool;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.apache.kafka.common.network.NetworkReceive;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionTest {

    private static final long ALLOWED_NS = SECONDS.toNanos(60);

    @ParameterizedTest
    @CsvSource({"1, 0, false", "6, 90, true", "6, 110, false", "30, 400, true"})
    void predictsWhetherAFrameTimesOut(int seconds, int received, boolean expected) {
        // Given
        var connection = connection(0);
        var buffer = ByteBuffer.allocate(1000);
        var frame = new NetworkReceive("c", buffer);
        assertFalse(connection.isTimedOut(frame, false, 0, ALLOWED_NS));

        // When
        buffer.position(received);

        // Then
        assertEquals(expected, connection.willTimeOut(frame, SECONDS.toNanos(seconds), ALLOWED_NS));
    }

    @ParameterizedTest
    @CsvSource({"30, 1000, 50, false", "30, 100, 5, true", "150, 1000, 1, true"})
    void leavesTheNetworkThreadOnlyAfterLongOrFrequentBlocks(
            long blockMs, long intervalMs, int times, boolean expected) {
        // Given
        long nowNs = System.nanoTime();
        var connection = connection(nowNs);

        // When
        for (int n = 1; n <= times; n++) {
            connection.blocked(blockMs * 1_000_000, nowNs + n * intervalMs * 1_000_000);
        }

        // Then
        assertEquals(expected, connection.slow());
    }

    private static Connection connection(long nowNs) {
        var limits = new ConnectionLimits(2, 2, 4, new RequestMemory(1 << 20, new BytePool("large", 1 << 20)));
        return new Connection(
                "c", limits.acquire(InetAddress.getLoopbackAddress(), () -> {}).orElseThrow(), null, nowNs);
    }
}
