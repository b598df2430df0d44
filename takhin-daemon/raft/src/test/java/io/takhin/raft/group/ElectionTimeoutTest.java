package io.takhin.raft.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionTimeoutTest {

    @ParameterizedTest
    @ValueSource(longs = {600, 5000, 30_000})
    void endsTheLeaseBeforeANodeWithTheShortestTimeoutCanStartAnElection(long timeoutMs) {
        // Given
        var timeout = Duration.ofMillis(timeoutMs);
        var options = new RaftNodeOptions(
                1, Path.of("logs"), Path.of("removed"), false, timeout, timeout.multipliedBy(2), 1 << 20, 1);

        // When
        var properties = RaftSettings.of(options);

        // Then
        assertEquals(timeoutMs, RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS));
        assertEquals(540, timeoutMs * RaftServerConfigKeys.Read.leaderLeaseTimeoutRatio(properties), 1);
    }
}
