package io.takhin.daemon.kafka.share;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The log of the partition in a {@link ShareSimulation}, with transactions, trims and compaction. */
final class SimulatedQueue {

    private final NavigableMap<Long, Batch> batches = new TreeMap<>();

    /** The first offset of each producer's open transaction. */
    private final Map<Long, Long> open = new HashMap<>();

    private final List<Aborted> aborted = new ArrayList<>();
    private long start;
    private long end;

    record Batch(long first, long last, long producer, boolean isMarker, ByteBuffer bytes) {}

    private record Aborted(long producer, long first, long marker) {}

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    long lastStable() {
        return open.values().stream().mapToLong(first -> first).min().orElse(end);
    }

    PartitionStatus status(int epoch) {
        return new PartitionStatus(OptionalInt.of(1), epoch, List.of(), List.of(), start, end, lastStable(), 0);
    }

    void append(int count) {
        add(count, RecordBatch.NO_PRODUCER_ID, false, MemoryRecords.withRecords(end, Compression.NONE, records(count)));
    }

    /** Appends a batch to a producer's transaction. */
    void append(int count, long producer) {
        open.putIfAbsent(producer, end);
        var batch = MemoryRecords.withTransactionalRecords(
                end, Compression.NONE, producer, (short) 0, 0, 0, records(count));
        add(count, producer, false, batch);
    }

    /** Ends a producer's transaction, if it has one. */
    void endTransaction(long producer, boolean commits) {
        var first = open.remove(producer);
        if (first != null) {
            if (!commits) {
                aborted.add(new Aborted(producer, first, end));
            }
            var marker = new EndTransactionMarker(commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
            add(1, producer, true, MemoryRecords.withEndTransactionMarker(end, 0, 0, producer, (short) 0, marker));
        }
    }

    private static SimpleRecord[] records(int count) {
        var records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(new byte[0]));
        return records;
    }

    private void add(int count, long producer, boolean isMarker, MemoryRecords batch) {
        batches.put(end, new Batch(end, end + count - 1, producer, isMarker, batch.buffer()));
        end += count;
    }

    void trim(long offset) {
        start = offset;
        batches.values().removeIf(batch -> batch.last < offset);
    }

    /** Removes the batches of records that begin in a range, except the last one and those that are not stable. */
    void compact(long from, long to) {
        long limit = Math.min(lastStable(), end - 1);
        batches.subMap(from, to).values().removeIf(batch -> !batch.isMarker && batch.last < limit);
    }

    /** The batch with a record at this offset; empty for markers, and for records that were removed. */
    Optional<Batch> recordAt(long offset) {
        return Optional.ofNullable(batches.floorEntry(offset))
                .map(Map.Entry::getValue)
                .filter(batch -> offset >= start && offset <= batch.last && !batch.isMarker);
    }

    boolean isAborted(Batch batch) {
        return aborted.stream()
                .anyMatch(txn -> txn.producer == batch.producer && txn.first <= batch.first && batch.last < txn.marker);
    }

    Outcome<ReadResult> read(ReadRequest request) {
        if (request.offset() < start || request.offset() > end) {
            return Outcome.reject(Rejection.Reason.OFFSET_OUT_OF_RANGE, "no offset " + request.offset());
        }
        boolean committed = request.isolation() == Isolation.READ_COMMITTED;
        long limit = committed ? lastStable() : end;
        var out = new ByteArrayOutputStream();
        for (var batch : batches.values()) {
            int room = out.size() == 0 ? Integer.MAX_VALUE : request.bytesMax() - out.size();
            if (batch.last >= request.offset() && batch.last < limit && room > 0) {
                out.writeBytes(Utils.toArray(batch.bytes, Math.min(batch.bytes.limit(), room)));
            }
        }
        var transactions = aborted.stream()
                .filter(txn -> committed && txn.marker >= request.offset())
                .map(txn -> new ReadResult.AbortedTxn(txn.producer, txn.first))
                .toList();
        return Outcome.done(
                new ReadResult(new Slice(ByteBuffer.wrap(out.toByteArray())), start, end, lastStable(), transactions));
    }

    private record Slice(ByteBuffer bytes) implements RecordSlice {
        @Override
        public int sizeBytes() {
            return bytes.limit();
        }

        @Override
        public long transferTo(WritableByteChannel target, long position, int count) {
            throw new UnsupportedOperationException("nothing is sent");
        }

        @Override
        public void read(ByteBuffer target, int position) {
            target.put(bytes.slice(position, Math.min(target.remaining(), bytes.limit() - position)));
        }
    }
}
