package io.takhin.daemon.kafka.share;

import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;
import org.jspecify.annotations.Nullable;

/** Builds one batch of dead letters, with Kafka's headers (KIP-1191). Not thread-safe. */
final class DeadLetterBatch {

    private static final int INITIAL_BYTES = 4096;

    private final int bytesMax;
    private final long nowMs;
    private final MemoryRecordsBuilder builder =
            MemoryRecords.builder(ByteBuffer.allocate(INITIAL_BYTES), Compression.NONE, TimestampType.CREATE_TIME, 0);

    private int bytes = BatchFormat.RECORDS;
    private int count;
    private int omitted;

    DeadLetterBatch(int bytesMax, long nowMs) {
        this.nowMs = nowMs;
        this.bytesMax = bytesMax;
    }

    /** The number of dead letters whose key and value were too large. */
    int omitted() {
        return omitted;
    }

    int count() {
        return count;
    }

    /**
     * Adds a dead letter; returns false if the batch is full. A key and value that fit no batch are left out, which a
     * header says.
     *
     * @param original the record whose key and value are copied, null for none
     */
    boolean add(ShareGroupDLQRecordParameter range, long offset, @Nullable Record original) {
        return add(headers(range, offset), original);
    }

    private boolean add(Header[] headers, @Nullable Record original) {
        var key = original == null ? null : original.key();
        var value = original == null ? null : original.value();
        int size = DefaultRecord.sizeInBytes(count, 0, key, value, headers);
        if (size > bytesMax - bytes && count > 0) {
            return false;
        }
        if (size > bytesMax - bytes && original != null) {
            var marked = Arrays.copyOf(headers, headers.length + 1);
            marked[headers.length] =
                    header("omitted.bytes", Math.max(0, original.keySize()) + Math.max(0, original.valueSize()));
            omitted++;
            return add(marked, null);
        }
        builder.append(nowMs, key, value, headers);
        bytes += size;
        count++;
        return true;
    }

    ByteBuffer build() {
        return builder.build().buffer();
    }

    private static Header[] headers(ShareGroupDLQRecordParameter range, long offset) {
        var headers = new ArrayList<Header>();
        headers.add(header("topic", range.topicIdPartition().topic()));
        headers.add(header("partition", range.topicIdPartition().partition()));
        headers.add(header("offset", offset));
        headers.add(header("group", range.groupId()));
        range.deliveryCount().ifPresent(deliveries -> headers.add(header("delivery.count", deliveries)));
        range.cause().map(Throwable::getMessage).ifPresent(message -> headers.add(header("message", message)));
        return headers.toArray(Header[]::new);
    }

    private static Header header(String name, Object value) {
        return new RecordHeader("__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
