package io.takhin.daemon.kafka.txn;

import io.takhin.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Finds the records of a saved topic that read-committed clients would see after a restore. Callers must first pass all
 * batches to {@link #add}. Used by one thread.
 */
public final class CommittedBatches {

    private final String topic;
    private final RestoredTransactions transactions = new RestoredTransactions();

    /** The first offset of each open transaction. */
    private final Map<Producer, Long> open = new HashMap<>();

    private final Map<Producer, List<Aborted>> aborted = new HashMap<>();

    private record Producer(int partition, long id) {}

    private record Aborted(long from, long before) {}

    public CommittedBatches(String topic) {
        this.topic = topic;
    }

    /** Reads the next batches of a partition of the topic, or of {@code __transaction_state}. */
    public void add(String ofTopic, int partition, ByteBuffer batches) {
        transactions.add(ofTopic, partition, batches);
        for (int at = batches.position(); ofTopic.equals(topic) && at < batches.limit(); ) {
            int size = (int) BatchFormat.sizeAt(batches, at);
            int attributes = batches.getShort(at + BatchFormat.ATTRIBUTES);
            if ((attributes & BatchFormat.TRANSACTIONAL) != 0) {
                var producer = new Producer(partition, batches.getLong(at + BatchFormat.PRODUCER_ID));
                if ((attributes & BatchFormat.CONTROL) == 0) {
                    open.putIfAbsent(producer, batches.getLong(at));
                } else {
                    end(producer, batches.slice(at, size), batches.getLong(at));
                }
            }
            at += size;
        }
    }

    /** Decides about the transactions that are still open. Called once, after {@link #add}. */
    public void end() throws IOException {
        transactions.end(
                (ofTopic, partition, marker) -> {
                    if (ofTopic.equals(topic)) {
                        end(new Producer(partition, marker.getLong(BatchFormat.PRODUCER_ID)), marker, Long.MAX_VALUE);
                    }
                },
                0);
    }

    /**
     * The first offset of a transaction that {@link #end} has aborted, for each partition that has one. Its producer
     * may have committed it after the restore point.
     */
    public SortedMap<Integer, Long> abortedByRestore() {
        var first = new TreeMap<Integer, Long>();
        aborted.forEach((producer, all) -> all.stream()
                .filter(ended -> ended.before() == Long.MAX_VALUE)
                .forEach(ended -> first.merge(producer.partition(), ended.from(), Math::min)));
        return first;
    }

    private void end(Producer producer, ByteBuffer marker, long offset) {
        var from = open.remove(producer);
        for (var record : MemoryRecords.readableRecords(marker).records()) {
            if (from != null && ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                aborted.computeIfAbsent(producer, _ -> new ArrayList<>()).add(new Aborted(from, offset));
            }
        }
    }

    /** Whether a client sees the records of the batch at a position. */
    public boolean contains(int partition, ByteBuffer batches, int at) {
        int attributes = batches.getShort(at + BatchFormat.ATTRIBUTES);
        if ((attributes & BatchFormat.CONTROL) != 0) {
            return false;
        }
        long offset = batches.getLong(at);
        return (attributes & BatchFormat.TRANSACTIONAL) == 0
                || aborted
                        .getOrDefault(new Producer(partition, batches.getLong(at + BatchFormat.PRODUCER_ID)), List.of())
                        .stream()
                        .noneMatch(ended -> offset >= ended.from() && offset < ended.before());
    }
}
