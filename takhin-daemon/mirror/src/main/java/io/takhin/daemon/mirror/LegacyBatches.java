package io.takhin.daemon.mirror;

import io.takhin.common.config.Limit;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.DecompressionLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Converts records in the formats before Kafka 0.11 (magic 0 and 1) to the present one. Each message, or compressed set
 * of messages, becomes one batch with the same offsets, timestamps and compression, so the result does not depend on
 * where a fetch begins or ends. Thread-safe.
 */
record LegacyBatches(DecompressionLimit decompression) {

    @Limit(
            of = "A set of messages in a format from before Kafka 0.11 that a mirror converts, without compression",
            value = "the partition stops as invalid-batch")
    static final int CONVERTED_BYTES_MAX = 16 << 20;

    /**
     * Converts the messages at the beginning of fetched bytes, until the result is about as large as the input, and
     * omits the rest. Bytes that begin with a batch or with a damaged message are returned as they are.
     */
    ByteBuffer converted(ByteBuffer fetched) {
        if (!isLegacy(fetched, 0)) {
            return fetched;
        }
        var out = new ByteArrayOutputStream();
        try {
            for (int at = 0;
                    isLegacy(fetched, at) && out.size() < Math.max(fetched.limit(), SourceCluster.FETCH_BYTES_MIN); ) {
                long size = BatchFormat.sizeAt(fetched, at);
                if (size > fetched.limit() - at) {
                    break;
                }
                out.writeBytes(Utils.toArray(convert(fetched.slice(at, (int) size))));
                at += (int) size;
            }
        } catch (IOException | RuntimeException e) {
            // The next fetch begins with this message.
            if (out.size() == 0) {
                return fetched;
            }
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static boolean isLegacy(ByteBuffer bytes, int at) {
        return bytes.limit() - at > BatchFormat.MAGIC
                && Byte.toUnsignedInt(bytes.get(at + BatchFormat.MAGIC)) < BatchFormat.MAGIC_VALUE;
    }

    private ByteBuffer convert(ByteBuffer message) throws IOException {
        var outer = MemoryRecords.readableRecords(message).firstBatch();
        outer.ensureValid();
        var plain = outer.isCompressed() ? decompressed(message, outer) : message;
        if (plain.remaining() > CONVERTED_BYTES_MAX) {
            throw new IOException("too large");
        }
        // Kafka's iterator for compressed sets would allocate any size that an inner message claims.
        var inner = MemoryRecords.readableRecords(plain);
        long last = -1;
        for (var each : inner.batches()) {
            each.ensureValid();
            if (each.isCompressed() || each.magic() != outer.magic()) {
                throw new IOException("invalid inner message");
            }
            last = each.lastOffset();
        }
        if (inner.validBytes() != inner.sizeInBytes()) {
            throw new IOException("incomplete inner message");
        }
        // In format 1, inner offsets are relative, and the wrapper has the last one (KIP-31).
        long shift = outer.magic() == RecordBatch.MAGIC_VALUE_V0 ? 0 : outer.lastOffset() - last;
        boolean appendTime = outer.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (var batch = MemoryRecords.builder(
                ByteBuffer.allocate(BatchFormat.RECORDS + message.remaining()),
                BatchFormat.MAGIC_VALUE,
                Compression.of(outer.compressionType()).build(),
                appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                inner.firstBatch().lastOffset() + shift,
                appendTime ? outer.maxTimestamp() : RecordBatch.NO_TIMESTAMP)) {
            for (Record record : inner.records()) {
                batch.appendWithOffset(
                        record.offset() + shift,
                        Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp()),
                        record.key(),
                        record.value());
            }
            return batch.build().buffer();
        }
    }

    private ByteBuffer decompressed(ByteBuffer message, RecordBatch outer) throws IOException {
        var value =
                new LegacyRecord(message.slice(BatchFormat.PREFIX, message.remaining() - BatchFormat.PREFIX)).value();
        if (value.remaining() > CONVERTED_BYTES_MAX) {
            throw new IOException("too large");
        }
        // Snappy allocates the size that a block claims, so the size is checked first. DecompressionLimit expects a
        // batch header before the data.
        var framed = ByteBuffer.allocate(BatchFormat.RECORDS + value.remaining())
                .putShort(BatchFormat.ATTRIBUTES, outer.compressionType().id)
                .put(BatchFormat.RECORDS, value, value.position(), value.remaining());
        if (decompression.exceeds(framed, CONVERTED_BYTES_MAX)) {
            throw new IOException("too large");
        }
        try (var in = Compression.of(outer.compressionType())
                .build()
                .wrapForInput(framed.position(BatchFormat.RECORDS).slice(), outer.magic(), BufferSupplier.NO_CACHING)) {
            return ByteBuffer.wrap(in.readNBytes(CONVERTED_BYTES_MAX + 1));
        }
    }
}
