package io.takhin.daemon.direct;

import static io.takhin.daemon.port.Records.WAIT_SECONDS;
import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.idempotent;
import static io.takhin.daemon.port.Records.readAt;
import static io.takhin.daemon.port.Records.refused;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.storage.DiskLogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standalone node reports a damaged log, serves the intact records, and leaves the repair to a cluster. */
class StandaloneDamageTest {

    private static final String SEGMENT = "00000000000000000000.log";

    @TempDir
    Path data;

    private final RecordedFaults faults = new RecordedFaults();
    private DiskLogStore logs;
    private DirectBackend backend;
    private PartitionId orders;
    private PartitionId other;
    private Path files;

    @BeforeEach
    void fillAndStop() throws Exception {
        start();
        var topic = done(backend.createTopic(new NewTopic("orders", 2, 1, Map.of()), ChangeOptions.DEFAULT));
        orders = topic.partition(0);
        other = topic.partition(1);
        files = data.resolve("logs").resolve(topic.id().toString()).resolve("orders-0");
        for (var value : List.of("a", "b", "c")) {
            append(orders, value);
        }
        backend.close();
    }

    @AfterEach
    void stop() {
        backend.close();
        faults.assertNoBug();
    }

    private void start() throws IOException {
        logs = (DiskLogStore) DirectFixture.realLogs(data);
        backend = DirectFixture.start(data, DirectFixture.settings(new FlushPolicy.Always()), logs, faults);
    }

    private long append(PartitionId partition, String value) throws Exception {
        return done(backend.append(partition, durable(batch(value)))).baseOffset();
    }

    private void flip(int offset) throws IOException {
        var bytes = Files.readAllBytes(files.resolve(SEGMENT));
        bytes[bytes.length / 3 * (offset + 1) - 2] ^= 1;
        Files.write(files.resolve(SEGMENT), bytes);
    }

    @Test
    void servesTheIntactRecordsUntilATrimEndsTheReport() throws Exception {
        // Given
        flip(0);

        // When
        start();

        // Then
        assertEquals(
                Reason.STORAGE_FAILED,
                refused(backend.offsetAt(orders, new OffsetQuery.AtTime(0, Isolation.READ_UNCOMMITTED))));
        assertEquals(Reason.STORAGE_FAILED, refused(backend.read(orders, readAt(0))));
        assertEquals(3, append(orders, "d"));
        assertEquals("1=b", valuesFrom(backend, orders, 1).getFirst());
        assertEquals(Set.of(orders), logs.damages().keySet());
        done(backend.trim(orders, 3, ChangeOptions.DEFAULT));
        assertEquals(Map.of(), logs.damages());
        assertEquals(List.of(), faults.storage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopsUntilTheNextStartIfAnAppendOrItsFlushFindsTheSegmentDeleted(boolean isOpen) throws Exception {
        // Given
        start();
        valuesFrom(backend, orders, 0);
        if (isOpen) {
            append(orders, "d");
        }
        Files.delete(files.resolve(SEGMENT));

        // When
        var outcome = backend.append(orders, durable(batch("lost"))).get(WAIT_SECONDS, TimeUnit.SECONDS);

        // Then
        assertInstanceOf(Outcome.Unknown.class, outcome);
        assertEquals(Reason.STORAGE_FAILED, refused(backend.append(orders, durable(batch("refused")))));
        assertEquals(1, faults.storage().size());
        backend.close();
        start();
        long offset = append(orders, "e");
        assertEquals(List.of(offset + "=e"), valuesFrom(backend, orders, offset));
        assertEquals(Set.of(orders), logs.damages().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {SEGMENT, ""})
    void startsWithoutAFileAndReportsIt(String file) throws Exception {
        // Given
        DurableFiles.deleteTree(files.resolve(file));

        // When
        start();

        // Then
        assertEquals(0, append(other, "x"));
        assertEquals(Reason.STORAGE_FAILED, refused(backend.read(orders, readAt(0))));
        assertEquals(Set.of(orders), logs.damages().keySet());
    }

    @Test
    void recognizesARetriedBatchThatFollowsDamagedRecords() throws Exception {
        // Given
        var snapshot = ProducerSnapshot.in(data).file();
        var older = Files.readAllBytes(snapshot);
        int start = (int) Files.size(files.resolve(SEGMENT));
        start();
        append(orders, "d");
        done(backend.append(orders, durable(idempotent(7, 0, 0, "e"))));
        backend.close();
        Files.write(snapshot, older);
        var bytes = Files.readAllBytes(files.resolve(SEGMENT));
        bytes[start + BatchFormat.RECORDS + 5] ^= 1;
        Files.write(files.resolve(SEGMENT), bytes);

        // When
        start();
        var retried = done(backend.append(orders, durable(idempotent(7, 0, 0, "e"))));

        // Then
        assertEquals(4, retried.baseOffset());
    }

    @Test
    void refusesARecoveryAndNamesTheConversion() throws Exception {
        // Given
        flip(0);
        start();
        var request = new ClusterRecoverPartition.Request("orders", 0, true, null);

        // When
        var refusal = assertThrows(
                TakhinException.class, () -> backend.admin().salvage(request, Duration.ofSeconds(WAIT_SECONDS)));

        // Then
        assertEquals(ErrorCode.REFUSED, refusal.error().code());
        assertTrue(String.valueOf(refusal.error().hint()).contains("takhin init --convert"));
    }
}
