package io.takhin.daemon.kafka.txn;

import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_COMMIT;
import static org.apache.kafka.coordinator.transaction.TransactionState.ONGOING;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_COMMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

/** Producer 7 writes to partitions 0 and 1 of a topic; times are small numbers. */
class RestoredTransactionsTest {

    private static final TransactionVersion OLD = TransactionVersion.TV_0;
    private static final TransactionVersion NEW = TransactionVersion.TV_2;
    private static final int NOW = 1000;

    private final RestoredTransactions transactions = new RestoredTransactions();
    private final TransactionCoordinatorRecordSerde serde = new TransactionCoordinatorRecordSerde();

    /** The type of the marker that was written to each partition. */
    private final TreeMap<Integer, ControlRecordType> ended = new TreeMap<>();

    private Txn state = txn(COMPLETE_ABORT, -1, NEW, -1);

    @Test
    void commitsWhatTheCoordinatorHadDecided() throws IOException {
        // Given
        records(0, 3, 100);
        records(1, 3, 101);
        state(txn(PREPARE_COMMIT, 4, NEW, 105, 0, 1));

        // When
        end();

        // Then
        assertEquals("{0=COMMIT, 1=COMMIT}", ended.toString());
        assertEquals(COMPLETE_ABORT, state.state());
        assertEquals(5, state.producer().epoch(), "fences the producer");
        assertEquals(Set.of(), state.partitions());
    }

    @Test
    void commitsADecisionOfAnOldClientOnlyWhereItsMarkerIsMissing() throws IOException {
        // Given
        records(0, 3, 100);
        records(1, 3, 100);
        state(txn(PREPARE_COMMIT, 3, OLD, 105, 0, 1));
        marker(0, 3, ControlRecordType.COMMIT, 106);

        // When
        end();

        // Then
        assertEquals("{1=COMMIT}", ended.toString());
    }

    @Test
    void abortsWhatWasNotDecided() throws IOException {
        // Given
        records(0, 3, 100);
        marker(0, 4, ControlRecordType.COMMIT, 110);
        state(txn(COMPLETE_COMMIT, 4, NEW, 112));
        records(0, 4, 120);
        records(1, 4, 121);

        // When
        end();

        // Then
        assertEquals("{0=ABORT, 1=ABORT}", ended.toString());
        assertEquals(5, state.producer().epoch());
    }

    @Test
    void abortsTheNextTransactionOfAnOldClient() throws IOException {
        // Given
        records(0, 3, 100);
        marker(0, 3, ControlRecordType.COMMIT, 106);
        state(txn(ONGOING, 3, OLD, 110, 0, 1));
        records(0, 3, 111);
        records(1, 3, 111);

        // When
        end();

        // Then
        assertEquals("{0=ABORT, 1=ABORT}", ended.toString());
    }

    @Test
    void fencesAProducerWithANewerEpochThanItsState() throws IOException {
        // Given
        state(txn(COMPLETE_COMMIT, 3, NEW, 90));
        records(0, 6, 100);

        // When
        end();

        // Then
        assertEquals(7, state.producer().epoch());
        assertEquals(7, transactions.producerIdBelow(100));
    }

    private void end() throws IOException {
        transactions.end(
                (topic, partition, batch) -> {
                    for (var record : MemoryRecords.readableRecords(batch).records()) {
                        if (topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
                            state = TxnRecords.txn(serde.deserialize(record.key(), record.value()))
                                    .orElseThrow();
                        } else {
                            ended.put(partition, ControlRecordType.parse(record.key()));
                        }
                    }
                },
                NOW);
    }

    private void records(int partition, int epoch, long timeMs) {
        add(
                partition,
                MemoryRecords.withTransactionalRecords(
                                Compression.NONE, 7, (short) epoch, 0, new SimpleRecord(timeMs, new byte[1]))
                        .buffer());
    }

    private void marker(int partition, int epoch, ControlRecordType type, long timeMs) {
        add(
                partition,
                MemoryRecords.withEndTransactionMarker(timeMs, 7, (short) epoch, new EndTransactionMarker(type, 0))
                        .buffer());
    }

    private void add(int partition, ByteBuffer batch) {
        transactions.add("orders", partition, batch);
    }

    private void state(Txn txn) {
        var record = TxnRecords.of(txn);
        var batch = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(1, serde.serializeKey(record), serde.serializeValue(record)));
        transactions.add(Topic.TRANSACTION_STATE_TOPIC_NAME, 0, batch.buffer());
    }

    private static Txn txn(
            TransactionState state, int epoch, TransactionVersion version, long updatedMs, Integer... partitions) {
        return new Txn(
                "payments",
                new Txn.Producer(7, -1, -1, (short) epoch, (short) -1),
                60_000,
                state,
                Set.copyOf(List.of(partitions).stream()
                        .map(number -> new TopicPartition("orders", number))
                        .toList()),
                1,
                updatedMs,
                version);
    }
}
