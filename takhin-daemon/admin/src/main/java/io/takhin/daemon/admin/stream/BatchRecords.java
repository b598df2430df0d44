package io.takhin.daemon.admin.stream;

import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.admin.search.RecordMatcher;
import io.takhin.daemon.memory.CountedInput;
import io.takhin.daemon.port.log.DecompressionLimit;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * The records of one batch, checked and decompressed within limits. Methods throw BAD_DATA if the batch is damaged or
 * exceeds a limit. Used by one thread.
 */
final class BatchRecords implements AutoCloseable {

    @Limit(of = "Decompressed size of a batch for record.read and searches", value = "the batch is named as unreadable")
    private static final int BYTES_MAX = 32 << 20;

    @Limit(of = "Headers of a record for record.read and searches", value = "its batch is named as unreadable")
    private static final int HEADERS_MAX = 10_000;

    @Limit(
            of = "Size of the headers of a record for record.read and searches",
            value = "its batch is named as unreadable")
    private static final int HEADERS_BYTES_MAX = 1 << 20;

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    private final ByteBuffer batch;
    private final DecompressionLimit decompression;
    private final BytePool.Arrival reserved;
    private ByteBuffer records = ByteBuffer.allocate(0);

    // The start positions of the selected records in the records buffer.
    private final BitSet selected = new BitSet();

    /**
     * Takes the first batch from a buffer of complete batches, and advances the buffer's position past it.
     *
     * @param memory accounts for the decompressed records
     */
    BatchRecords(ByteBuffer batches, DecompressionLimit decompression, BytePool memory) {
        int size = (int) BatchFormat.sizeAt(batches, batches.position());
        this.batch = batches.slice(batches.position(), size);
        batches.position(batches.position() + size);
        this.decompression = decompression;
        this.reserved = memory.arrival();
    }

    long baseOffset() {
        return batch.getLong(0);
    }

    /** The offset after the batch. */
    long endOffset() {
        return BatchFormat.endOffsetAt(batch, 0);
    }

    /** The size of the decompressed records, after {@link #select}. */
    int sizeBytes() {
        return records.limit();
    }

    /**
     * Selects the records that are wanted and match. Called once, before the methods that return them.
     *
     * @param wanted tests the offset of a record
     */
    void select(LongPredicate wanted, RecordMatcher matcher) throws InterruptedIOException, InterruptedException {
        if ((batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.CONTROL) != 0) {
            // Skip control batches: read_uncommitted includes transaction markers, which are not records.
            return;
        }
        try (var _ = matcher.turn()) {
            records = decompressed();
            var stored = records.duplicate();
            for (int left = batch.getInt(BatchFormat.COUNT); left > 0; left--) {
                int start = records.position();
                int size = ByteUtils.readVarint(stored.limit(records.limit()).position(start));
                if (size <= 0 || size > stored.remaining()) {
                    throw new IOException("it has a record with an invalid size: " + size);
                }
                if (!matcher.mayMatch(stored.limit(stored.position() + size))) {
                    records.position(stored.limit());
                    continue;
                }
                checkHeaders(records.duplicate());
                var record = next();
                if (record.offset() < baseOffset() || record.offset() >= endOffset()) {
                    throw new IOException("it has a record with an offset outside the batch: " + record.offset());
                }
                if (wanted.test(record.offset()) && matcher.matches(record)) {
                    selected.set(start);
                }
            }
        } catch (TakhinException | InterruptedIOException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // Kafka's classes and the codecs report damage with many types of exceptions.
            throw TakhinException.of(ErrorCode.BAD_DATA, Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        }
    }

    /** The selected records, in order. They are valid until the next read of batches. */
    Iterable<Record> selected() {
        return () -> selected.stream().mapToObj(this::at).iterator();
    }

    private Record at(int position) {
        records.position(position);
        return next();
    }

    private Record next() {
        @Nullable
        Long appendedMs = (batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.LOG_APPEND_TIME) == 0
                ? null
                : (Long) batch.getLong(BatchFormat.MAX_TIMESTAMP);
        return DefaultRecord.readFrom(
                records, baseOffset(), batch.getLong(BatchFormat.BASE_TIMESTAMP), RecordBatch.NO_SEQUENCE, appendedMs);
    }

    /**
     * Makes an uncompressed batch of the selected records, as compaction would, and returns its header and its records;
     * nothing if none is selected. It overwrites the original, so no other method can be used afterwards.
     */
    List<ByteBuffer> compacted() {
        if (selected.isEmpty()) {
            return List.of();
        }
        int kept = 0;
        for (int start = selected.nextSetBit(0); start >= 0; start = selected.nextSetBit(start + 1)) {
            int size = ByteUtils.readVarint(records.position(start)) + records.position() - start;
            records.put(kept, records, start, size);
            kept += size;
        }
        int attributes = batch.getShort(BatchFormat.ATTRIBUTES) & ~BatchFormat.COMPRESSION_MASK;
        batch.putInt(BatchFormat.LENGTH, BatchFormat.RECORDS - BatchFormat.PREFIX + kept)
                .putShort(BatchFormat.ATTRIBUTES, (short) attributes)
                .putInt(BatchFormat.COUNT, selected.cardinality());
        var crc = new CRC32C();
        crc.update(batch.slice(BatchFormat.ATTRIBUTES, BatchFormat.RECORDS - BatchFormat.ATTRIBUTES));
        crc.update(records.slice(0, kept));
        batch.putInt(BatchFormat.CRC, (int) crc.getValue());
        return List.of(batch.slice(0, BatchFormat.RECORDS), records.slice(0, kept));
    }

    /** Checks the number and size of the headers of the next record, because using them copies them to the heap. */
    private static void checkHeaders(ByteBuffer record) throws IOException {
        long end = (long) ByteUtils.readVarint(record) + record.position();
        var _ = record.get(); // attributes
        var _ = ByteUtils.readVarlong(record); // timestamp
        var _ = ByteUtils.readVarint(record); // offset
        for (int field = 0; field < 2; field++) {
            int length = ByteUtils.readVarint(record);
            record.position(record.position() + Math.max(0, length));
        }
        if (ByteUtils.readVarint(record) > HEADERS_MAX) {
            throw new IOException("it has a record with more than " + HEADERS_MAX + " headers");
        }
        if (end - record.position() > HEADERS_BYTES_MAX) {
            throw new IOException("it has a record with more than " + (HEADERS_BYTES_MAX >> 20) + " MiB of headers");
        }
    }

    private ByteBuffer decompressed() throws IOException {
        var header = Objects.requireNonNull(MemoryRecords.readableRecords(batch).firstBatch());
        header.ensureValid();
        var stored = batch.slice(BatchFormat.RECORDS, batch.limit() - BatchFormat.RECORDS);
        if (!header.isCompressed()) {
            return stored;
        }
        if (decompression.exceeds(batch, BYTES_MAX)) {
            throw new IOException("it decompresses to more than " + (BYTES_MAX >> 20) + " MiB");
        }
        // Counts each byte twice, because there are two copies while the decompressed chunks are joined.
        try (var in = new CountedInput(
                Compression.of(header.compressionType())
                        .build()
                        .wrapForInput(stored, header.magic(), BufferSupplier.NO_CACHING),
                reserved,
                2,
                MEMORY_TIMEOUT)) {
            return ByteBuffer.wrap(in.readNBytes(BYTES_MAX));
        }
    }

    @Override
    public void close() {
        reserved.close();
    }
}
