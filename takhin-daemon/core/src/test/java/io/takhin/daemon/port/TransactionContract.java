package io.takhin.daemon.port;

import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.UnreadRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The part of {@link BackendContractTest} for transactions (KIP-98). */
interface TransactionContract {

    /** The backend under test. */
    Backend backend();

    private PartitionId partition() throws Exception {
        return done(backend().createTopic(new NewTopic("txn", 1, 1, Map.of()), ChangeOptions.DEFAULT))
                .partition(0);
    }

    private static ByteBuffer transactional(long producer, int epoch, int sequence, String value) {
        var record = new SimpleRecord(System.currentTimeMillis(), value.getBytes(StandardCharsets.UTF_8));
        return MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) epoch, sequence, record)
                .buffer();
    }

    private static ByteBuffer marker(long producer, int epoch, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(producer, (short) epoch, new EndTransactionMarker(type, 0))
                .buffer();
    }

    private static AppendRequest fromCoordinator(ByteBuffer batch) {
        return AppendRequest.fromCoordinator(batch);
    }

    private Appended end(PartitionId partition, long producer, int epoch, ControlRecordType type) throws Exception {
        return done(backend().append(partition, fromCoordinator(marker(producer, epoch, type))));
    }

    private long stableEnd(PartitionId partition) throws Exception {
        return done(backend().offsetAt(partition, new OffsetQuery.Latest(Isolation.READ_COMMITTED)))
                .offset();
    }

    @Test
    default void takesEveryAppendOfACoordinatorThoughEachIsNumberedFrom0() throws Exception {
        // Given a group coordinator that writes the offsets of a producer's transactions
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();

        // When two transactions commit offsets, the first of them twice
        for (var values : List.of(List.of("a", "b"), List.of("c"))) {
            for (var value : values) {
                var appended = done(backend().append(partition, fromCoordinator(transactional(producer, 0, 0, value))));
                assertFalse(appended.duplicate(), value);
            }
            end(partition, producer, 0, ControlRecordType.COMMIT);
        }

        // Then
        var read = done(backend().read(partition, new ReadRequest(0, 1 << 20, true, Isolation.READ_COMMITTED)));
        assertEquals(5, read.highWatermark());
        assertEquals(5, read.lastStableOffset());
    }

    @Test
    default void fencesAppendsOfACoordinatorForAnOlderProducerEpoch() throws Exception {
        // Given
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, fromCoordinator(transactional(producer, 3, 0, "a"))));

        // When
        var records = backend().append(partition, fromCoordinator(transactional(producer, 2, 0, "old")));
        var marker = backend().append(partition, fromCoordinator(marker(producer, 2, ControlRecordType.COMMIT)));

        // Then
        assertEquals(Reason.PRODUCER_FENCED, refused(records));
        assertEquals(Reason.PRODUCER_FENCED, refused(marker));
        assertEquals(0, stableEnd(partition));
    }

    @Test
    default void showsATransactionToReadCommittedOnceItHasEnded() throws Exception {
        // Given a client's transaction
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));
        long whileOpen = stableEnd(partition);

        // When it commits, and the next one, numbered on, aborts
        end(partition, producer, 0, ControlRecordType.COMMIT);
        long committed = stableEnd(partition);
        done(backend().append(partition, durable(transactional(producer, 0, 1, "b"))));
        end(partition, producer, 0, ControlRecordType.ABORT);

        // Then
        assertEquals(0, whileOpen);
        assertEquals(2, committed);
        assertEquals(4, stableEnd(partition));
        var read = done(backend().read(partition, new ReadRequest(2, 1 << 20, true, Isolation.READ_COMMITTED)));
        assertEquals(1, read.aborted().size());
        assertEquals(producer, read.aborted().getFirst().producerId());
        assertEquals(2, read.aborted().getFirst().firstOffset());
    }

    @Test
    default void tellsMarkersAndAbortedRecordsFromUnreadOnes() throws Exception {
        // Given a committed record, an aborted one, and their markers
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));
        end(partition, producer, 0, ControlRecordType.COMMIT);
        done(backend().append(partition, durable(transactional(producer, 0, 1, "b"))));
        end(partition, producer, 0, ControlRecordType.ABORT);

        // When
        boolean all = unread(partition, 0, 4);
        boolean afterTheRecord = unread(partition, 1, 4);
        boolean atTheEnd = unread(partition, 4, 4);
        done(backend().append(partition, durable(transactional(producer, 0, 2, "c"))));
        boolean open = unread(partition, 1, 5);

        // Then
        assertEquals(List.of(true, false, false, true), List.of(all, afterTheRecord, atTheEnd, open));
    }

    @Test
    default void findsTheFirstRecordAfterAMarkerEvenIfItWasAborted() throws Exception {
        // Given
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));
        end(partition, producer, 0, ControlRecordType.COMMIT);
        done(backend().append(partition, durable(transactional(producer, 0, 1, "b"))));
        end(partition, producer, 0, ControlRecordType.ABORT);

        // Then
        assertEquals(0, done(UnreadRecords.first(backend(), partition, 0)));
        assertEquals(2, done(UnreadRecords.first(backend(), partition, 1)));
        assertEquals(4, done(UnreadRecords.first(backend(), partition, 3)));
    }

    private boolean unread(PartitionId partition, long from, long end) throws Exception {
        return UnreadRecords.any(backend(), partition, from, end).get(Records.WAIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    default void findsNoRecordOfAnOpenTransactionForReadCommitted() throws Exception {
        // Given
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(Records.batchAt(1000, "a"))));
        done(backend().append(partition, durable(transactional(producer, 0, 0, "b"))));

        for (var query : List.<Function<Isolation, OffsetQuery>>of(
                isolation -> new OffsetQuery.AtTime(2000, isolation), OffsetQuery.MaxTimestamp::new)) {
            // When
            var committed = done(backend().offsetAt(partition, query.apply(Isolation.READ_COMMITTED)));
            var any = done(backend().offsetAt(partition, query.apply(Isolation.READ_UNCOMMITTED)));

            // Then
            assertEquals(OffsetAt.NONE, committed);
            assertEquals(1, any.offset());
        }
        assertEquals(
                0,
                done(backend().offsetAt(partition, new OffsetQuery.AtTime(500, Isolation.READ_COMMITTED)))
                        .offset());
    }

    @Test
    default void continuesAfterRecordsOutsideTheOpenTransactionOfTheirProducer() throws Exception {
        // Given
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));

        // When
        var outside = backend()
                .append(partition, durable(Records.idempotent(producer, 0, 1, "b")))
                .get(Records.WAIT_SECONDS, TimeUnit.SECONDS);

        // Then it is refused, or does not end the transaction
        assertEquals(0, stableEnd(partition));
        assertEquals(List.of(), backend().offlineReplicas());
        long next =
                done(backend().append(partition, durable(Records.batch("c")))).baseOffset();
        assertEquals(outside instanceof Outcome.Done<Appended> ? 2 : 1, next);
        end(partition, producer, 0, ControlRecordType.COMMIT);
        assertEquals(next + 2, stableEnd(partition));
    }

    @Test
    default void checksAClientsSequenceAcrossTransactions() throws Exception {
        // Given
        var partition = partition();
        long producer = done(backend().allocateProducerIds(1)).first();
        done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));
        end(partition, producer, 0, ControlRecordType.COMMIT);

        // When
        var again = done(backend().append(partition, durable(transactional(producer, 0, 0, "a"))));
        var gap = backend().append(partition, durable(transactional(producer, 0, 5, "x")));

        // Then
        assertEquals(true, again.duplicate());
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(gap));
        assertEquals(2, stableEnd(partition));
    }
}
