package io.takhin.daemon.admin.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.Isolation;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionReaderTest {

    @Test
    void skipsOnlyRecordsThatTheReplicatedStateHasDeleted() throws Exception {
        // Given
        var backend = new FakeBackend();
        var id = Records.done(backend.createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT))
                .partition(0);
        Records.done(backend.append(id, AppendRequest.fromCoordinator(Records.batch("a", "b"))));
        Records.done(backend.trim(id, 1, ChangeOptions.DEFAULT));
        var cursor = new Cursor(
                0,
                id,
                new ConsumeMessage.Range("orders", 0, 0, 1L),
                backend.metadata().topic("orders").orElseThrow());
        try (var reader = new PartitionReader(
                backend, backend, Isolation.READ_UNCOMMITTED, 1024, new BytePool("test", 1 << 20))) {
            // When
            backend.replicated = new PartitionState(0, 2, Producers.NONE);

            // Then
            assertThrows(TakhinException.class, () -> reader.read(cursor));
            assertFalse(cursor.done());
            backend.replicated = new PartitionState(1, 2, Producers.NONE);
            assertTrue(reader.read(cursor).isEmpty() && cursor.done());
        }
    }
}
