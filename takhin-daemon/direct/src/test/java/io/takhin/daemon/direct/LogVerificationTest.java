package io.takhin.daemon.direct;

import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogVerificationTest {

    @Test
    void readsAllRecordsOfAStandaloneNode(@TempDir Path data) throws Exception {
        try (var node = DirectFixture.start(data, new FlushPolicy.Always(), new RecordedFaults())) {
            // Given
            var topic = done(node.createTopic(new NewTopic("orders", 2, 1, Map.of()), ChangeOptions.DEFAULT));
            done(node.append(topic.partition(1), Records.durable(Records.batch("v".repeat(2000)))));
            var before = node.admin().verify(Duration.ofMinutes(1));

            // When
            try (var file = FileChannel.open(
                    data.resolve("logs/" + topic.id() + "/orders-1/%020d.log".formatted(0)),
                    StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(1), 1000);
            }

            // Then
            var after = node.admin().verify(Duration.ofMinutes(1));
            assertTrue(before.identical());
            assertFalse(after.identical());
            assertLinesMatch(
                    List.of("partition orders-1: .* is damaged.*"),
                    List.of(after.groups().getFirst().replicas().getFirst().problem()));
        }
    }

    @Test
    void failsIfItRunsOutOfTime(@TempDir Path data) throws Exception {
        try (var node = DirectFixture.start(data, new FlushPolicy.Always(), new RecordedFaults())) {
            // Given
            var topic = done(node.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT));
            done(node.append(topic.partition(0), Records.durable(Records.batch("v"))));

            // When
            var failure = assertThrows(TakhinException.class, () -> node.admin().verify(Duration.ZERO));

            // Then
            assertEquals(ErrorCode.DEADLINE, failure.error().code());
        }
    }
}
