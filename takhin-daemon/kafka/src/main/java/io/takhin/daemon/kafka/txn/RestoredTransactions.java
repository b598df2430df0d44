package io.takhin.daemon.kafka.txn;

import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;

/**
 * Ends the transactions that are open at a restore point. Used by one thread.
 *
 * <p>The cut of a restore point has all records of every transaction that its transaction state shows as decided, and
 * no marker of any other. So a transaction that is open in a partition is committed if the state of its producer is
 * PREPARE_COMMIT, exactly as its coordinator would have done, and aborted otherwise.
 *
 * <p>All producers get a new epoch: one that still runs could otherwise continue a transaction whose beginning was
 * aborted or is not restored.
 */
public final class RestoredTransactions {

    private static final int STATES_IN_BATCH = 500;

    private final TransactionCoordinatorRecordSerde serde = new TransactionCoordinatorRecordSerde();

    /** The epoch of each open transaction. */
    private final Map<Open, Short> open = new LinkedHashMap<>();

    /** The highest epoch in the batches of each producer. */
    private final Map<Long, Short> epochs = new HashMap<>();

    private final Map<String, State> states = new HashMap<>();

    /** Appends a batch to a partition. */
    @FunctionalInterface
    public interface Log {

        /** Sets the batch's offset and leader epoch, and appends it. */
        void append(String topic, int partition, ByteBuffer batch) throws IOException;
    }

    private record Open(TopicPartition partition, long producerId) {}

    /** The state of a transactional id, and the partition of the transaction state that has it. */
    private record State(int partition, Txn txn) {}

    /** Reads the next batches of a partition, from position to limit. */
    public void add(String topic, int partition, ByteBuffer batches) {
        boolean ofCoordinator = topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
        for (int at = batches.position(); at < batches.limit(); ) {
            int size = (int) BatchFormat.sizeAt(batches, at);
            short attributes = batches.getShort(at + BatchFormat.ATTRIBUTES);
            if (ofCoordinator) {
                addStates(partition, batches.slice(at, size));
            } else if ((attributes & BatchFormat.TRANSACTIONAL) != 0) {
                var transaction =
                        new Open(new TopicPartition(topic, partition), batches.getLong(at + BatchFormat.PRODUCER_ID));
                short epoch = batches.getShort(at + BatchFormat.PRODUCER_EPOCH);
                epochs.merge(transaction.producerId, epoch, RestoredTransactions::max);
                if ((attributes & BatchFormat.CONTROL) == 0) {
                    open.put(transaction, epoch);
                } else {
                    open.remove(transaction);
                }
            }
            at += size;
        }
    }

    private static short max(short one, short other) {
        return one > other ? one : other;
    }

    private void addStates(int partition, ByteBuffer batch) {
        for (var record : MemoryRecords.readableRecords(batch).records()) {
            try {
                var read = serde.deserialize(record.key(), record.value());
                TxnRecords.txn(read)
                        .ifPresentOrElse(
                                txn -> states.put(txn.id(), new State(partition, txn)),
                                () -> states.remove(TxnRecords.id(read)));
            } catch (RuntimeException e) {
                // Skip the unreadable record. The coordinator skips it as well, and the health check reports it.
            }
        }
    }

    /** The highest producer id that transactions use or will use next, below a limit; -1 for none. */
    public long producerIdBelow(long limit) {
        return states.values().stream()
                .flatMap(state -> List.of(
                        state.txn().producer().id(), state.txn().producer().nextId())
                        .stream())
                .filter(id -> id < limit)
                .max(Long::compare)
                .orElse(-1L);
    }

    /** Ends all open transactions. Called once, after all batches were added. */
    public void end(Log log, long nowMs) throws IOException {
        var committed = states.values().stream()
                .map(State::txn)
                .filter(txn -> txn.state() == TransactionState.PREPARE_COMMIT)
                .flatMap(txn -> txn.partitions().stream()
                        .map(partition -> new Open(partition, txn.producer().id())))
                .collect(Collectors.toSet());
        for (var transaction : open.entrySet()) {
            var partition = transaction.getKey().partition;
            var type = committed.contains(transaction.getKey()) ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            var marker = MemoryRecords.withEndTransactionMarker(
                    nowMs, transaction.getKey().producerId, transaction.getValue(), new EndTransactionMarker(type, 0));
            log.append(partition.topic(), partition.partition(), marker.buffer());
        }
        fence(log, nowMs);
    }

    /** Completes the state of each transactional id, with an epoch that fences its producer. */
    private void fence(Log log, long nowMs) throws IOException {
        var records = new TreeMap<Integer, List<SimpleRecord>>();
        for (var state : states.values()) {
            var txn = state.txn();
            var current = txn.producer();
            var producer = new Txn.Producer(
                    current.id(),
                    current.previousId(),
                    current.nextId(),
                    max(current.epoch(), epochs.getOrDefault(current.id(), current.epoch())),
                    current.lastEpoch());
            var ended = TxnMachine.completed(TxnMachine.fenced(txn.with(txn.state(), producer, nowMs), nowMs), nowMs);
            var record = TxnRecords.of(ended);
            records.computeIfAbsent(state.partition(), _ -> new ArrayList<>())
                    .add(new SimpleRecord(nowMs, serde.serializeKey(record), serde.serializeValue(record)));
        }
        for (var partition : records.entrySet()) {
            var all = partition.getValue();
            for (int from = 0; from < all.size(); from += STATES_IN_BATCH) {
                var batch = all.subList(from, Math.min(all.size(), from + STATES_IN_BATCH));
                log.append(
                        Topic.TRANSACTION_STATE_TOPIC_NAME,
                        partition.getKey(),
                        MemoryRecords.withRecords(Compression.NONE, batch.toArray(SimpleRecord[]::new))
                                .buffer());
            }
        }
    }
}
