package io.takhin.daemon.kafka.txn;

import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;

/** Creates the batches that the transaction coordinator writes, for tests in other packages. */
public final class TxnBatches {

    private TxnBatches() {}

    /** A batch with the state of the transactional id of a producer. */
    public static ByteBuffer state(
            long producerId, int epoch, TransactionState state, Set<TopicPartition> partitions, long nowMs) {
        var serde = new TransactionCoordinatorRecordSerde();
        var producer = new Txn.Producer(producerId, -1, -1, (short) epoch, (short) -1);
        var record = TxnRecords.of(new Txn(
                "id-" + producerId, producer, 60_000, state, partitions, nowMs, nowMs, TransactionVersion.TV_2));
        return MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(nowMs, serde.serializeKey(record), serde.serializeValue(record)))
                .buffer();
    }
}
