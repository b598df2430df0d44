package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.coordinator.RecordMemory;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.apache.kafka.common.TopicPartition;

/** The memory that the transaction coordinator needs for the state in its records, as measured. */
final class TxnMemory implements RecordMemory {

    /** Estimated memory for a transactional id without partitions, including the other fields of its record. */
    private static final int ID_BYTES = 300;

    /** The size of a record's value without partitions. */
    private static final int EMPTY_VALUE_BYTES = 60;

    /**
     * The heap size of partitions relative to their size in a record. A partition takes 4 bytes in a record, but on the
     * heap it is an object in a set.
     */
    private static final int PARTITION_FACTOR = 25;

    /** What a new transactional id needs, at most. */
    static long ofId(String id) {
        return 4L * ID_BYTES + 2L * id.length();
    }

    /** An upper bound for the memory of partitions that are added to a transaction. */
    static long ofPartitions(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .mapToLong(partition -> (long) PARTITION_FACTOR
                        * (Integer.BYTES + partition.topic().length()))
                .sum();
    }

    @Override
    public int bytes(ByteBuffer key, ByteBuffer value) {
        return ID_BYTES + key.remaining() + Math.max(0, value.remaining() - EMPTY_VALUE_BYTES) * PARTITION_FACTOR;
    }
}
