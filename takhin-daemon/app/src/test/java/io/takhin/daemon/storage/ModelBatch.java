package io.takhin.daemon.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A record batch as Kafka's client parses it. */
record ModelBatch(long baseOffset, long endOffset, int epoch, List<Item> items, ByteBuffer bytes) {
    /** The role of a record in transactions. */
    enum Kind {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    /** A record; the value of a tombstone is null. */
    record Item(long offset, long timestampMs, long producerId, Kind kind, ByteBuffer key, ByteBuffer value) {
        boolean isMarker() {
            return kind == Kind.COMMIT || kind == Kind.ABORT;
        }

        @Override
        public String toString() {
            return kind + " record " + offset + " of producer " + producerId + " at " + timestampMs;
        }
    }

    /** The complete batches of a buffer, which must have valid CRCs. */
    static List<ModelBatch> parse(ByteBuffer bytes) {
        var batches = new ArrayList<ModelBatch>();
        int at = 0;
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            batch.ensureValid();
            var items = new ArrayList<Item>();
            for (var record : batch) {
                var kind = batch.isTransactional() ? Kind.TRANSACTIONAL : Kind.PLAIN;
                if (batch.isControlBatch()) {
                    kind = Kind.valueOf(ControlRecordType.parse(record.key()).name());
                }
                items.add(new Item(
                        record.offset(), record.timestamp(), batch.producerId(), kind, record.key(), record.value()));
            }
            batches.add(new ModelBatch(
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.partitionLeaderEpoch(),
                    items,
                    bytes.slice(at, batch.sizeInBytes())));
            at += batch.sizeInBytes();
        }
        return batches;
    }

    static ByteBuffer join(List<ModelBatch> batches) {
        var all = ByteBuffer.allocate(
                batches.stream().mapToInt(batch -> batch.bytes.limit()).sum());
        batches.forEach(batch -> all.put(batch.bytes.duplicate()));
        return all.flip();
    }
}
