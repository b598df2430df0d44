package io.takhin.daemon.registry.validation;

import io.takhin.common.config.Limit;
import io.takhin.common.error.Causes;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.port.log.DecompressionLimit;
import io.takhin.schema.format.Allowance;
import java.io.IOException;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys, the values and their schemas in record batches, without an object for each record: every batch of a
 * validated topic passes here. Thread-safe.
 */
public final class BatchFields {

    @Limit(
            of = "Decompressed records of a batch for a topic with schema validation",
            value = "refused with MESSAGE_TOO_LARGE")
    public static final int BYTES_MAX = 16 << 20;

    /** The size of the buffers that are reused. Producers make smaller batches by default. */
    static final int SMALL_BYTES = 1 << 20;

    private static final int IDLE_BUFFERS_MAX = 2;
    private static final ByteBuffer KEY_HEADER = ByteBuffer.wrap(SchemaId.KEY_HEADER.getBytes(StandardCharsets.UTF_8));
    private static final ByteBuffer VALUE_HEADER =
            ByteBuffer.wrap(SchemaId.VALUE_HEADER.getBytes(StandardCharsets.UTF_8));

    private final DecompressionLimit decompression;
    private final BlockingQueue<Buffers> idle = new ArrayBlockingQueue<>(IDLE_BUFFERS_MAX);

    private record Buffers(byte[] records, BufferSupplier codec) {}

    /** A batch decompresses to more than the caller allows. */
    static final class TooLargeException extends IOException {

        @Serial
        private static final long serialVersionUID = 1L;

        TooLargeException(int bytesMax) {
            super("a batch decompresses to more than " + (bytesMax >> 20) + " MiB, the limit for schema validation");
        }
    }

    public BatchFields(DecompressionLimit decompression) {
        this.decompression = decompression;
    }

    /**
     * Passes each record to a function, which must not keep it. Skips control batches. Does not change the buffer.
     *
     * @param bytesMax the limit for the decompressed records of one batch
     * @throws IOException if a batch is malformed or too large
     */
    public void read(ByteBuffer batches, int bytesMax, Consumer<Fields> each) throws IOException {
        for (int at = batches.position(); batches.limit() - at >= BatchFormat.RECORDS; ) {
            long size = BatchFormat.sizeAt(batches, at);
            if (size < BatchFormat.RECORDS
                    || size > batches.limit() - at
                    || batches.get(at + BatchFormat.MAGIC) != BatchFormat.MAGIC_VALUE) {
                throw new IOException("a batch is incomplete, or not of format " + BatchFormat.MAGIC_VALUE);
            }
            var batch = batches.slice(at, (int) size);
            int attributes = batch.getShort(BatchFormat.ATTRIBUTES);
            if ((attributes & (BatchFormat.CONTROL | BatchFormat.COMPRESSION_MASK)) == 0) {
                records(stored(batch), batch.getInt(BatchFormat.COUNT), each);
            } else if ((attributes & BatchFormat.CONTROL) == 0) {
                readCompressed(batch, bytesMax, each);
            }
            at += (int) size;
        }
    }

    private static ByteBuffer stored(ByteBuffer batch) {
        return batch.slice(BatchFormat.RECORDS, batch.limit() - BatchFormat.RECORDS);
    }

    private void readCompressed(ByteBuffer batch, int bytesMax, Consumer<Fields> each) throws IOException {
        var buffers = Objects.requireNonNullElseGet(
                idle.poll(), () -> new Buffers(new byte[SMALL_BYTES], BufferSupplier.create()));
        try {
            records(decompressed(batch, bytesMax, buffers), batch.getInt(BatchFormat.COUNT), each);
        } finally {
            var _ = idle.offer(buffers);
        }
    }

    private ByteBuffer decompressed(ByteBuffer batch, int bytesMax, Buffers buffers) throws IOException {
        try {
            var codec = CompressionType.forId(batch.getShort(BatchFormat.ATTRIBUTES) & BatchFormat.COMPRESSION_MASK);
            // Only Snappy's decompressor allocates what the stream declares.
            if (codec == CompressionType.SNAPPY && decompression.exceeds(batch, bytesMax)) {
                throw new TooLargeException(bytesMax);
            }
            try (var in =
                    Compression.of(codec).build().wrapForInput(stored(batch), BatchFormat.MAGIC_VALUE, buffers.codec)) {
                var allowance = Allowance.current();
                var bytes = buffers.records;
                int size = in.readNBytes(bytes, 0, bytes.length);
                while (size == bytes.length) {
                    if (size >= bytesMax) {
                        throw new TooLargeException(bytesMax);
                    }
                    allowance.holdBatch(3L * size);
                    bytes = Arrays.copyOf(bytes, 2 * size);
                    size += in.readNBytes(bytes, size, size);
                }
                allowance.holdBatch(bytes.length - SMALL_BYTES);
                return ByteBuffer.wrap(bytes, 0, size);
            }
        } catch (Allowance.RefusedException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new IOException("a batch can't be decompressed: " + Causes.text(e), e);
        }
    }

    private static void records(ByteBuffer records, int count, Consumer<Fields> each) throws IOException {
        var fields = new Fields(records);
        for (int index = 0; index < count; index++) {
            try {
                fields.next(index);
            } catch (RuntimeException e) {
                throw new IOException("record " + index + " of the batch is malformed", e);
            }
            each.accept(fields);
        }
    }

    /** The current record. */
    public static final class Fields {

        private final ByteBuffer bytes;
        private final Field key;
        private final Field value;
        private int index;

        private Fields(ByteBuffer bytes) {
            this.bytes = bytes;
            this.key = new Field(bytes);
            this.value = new Field(bytes);
        }

        private void next(int next) {
            index = next;
            int end = Math.addExact(ByteUtils.readVarint(bytes), bytes.position());
            var _ = bytes.get(); // attributes
            var _ = ByteUtils.readVarlong(bytes); // timestamp
            var _ = ByteUtils.readVarint(bytes); // offset
            key.next();
            value.next();
            for (int headers = ByteUtils.readVarint(bytes); headers > 0; headers--) {
                int nameSize = skip(bytes);
                var field = named(nameSize, KEY_HEADER) ? key : named(nameSize, VALUE_HEADER) ? value : null;
                int size = skip(bytes);
                if (field != null && size >= 0) {
                    field.header = bytes.slice(bytes.position() - size, size);
                }
            }
            if (bytes.position() != end) {
                throw new IllegalArgumentException("its size is wrong");
            }
        }

        private boolean named(int size, ByteBuffer name) {
            return size == name.limit()
                    && bytes.slice(bytes.position() - size, size).equals(name);
        }

        /** Its index in its batch, from 0. */
        public int index() {
            return index;
        }

        public Field key() {
            return key;
        }

        public Field value() {
            return value;
        }
    }

    /** Skips bytes with their length, and returns the length: negative for null. */
    private static int skip(ByteBuffer bytes) {
        int size = ByteUtils.readVarint(bytes);
        bytes.position(bytes.position() + Math.max(0, size));
        return size;
    }

    /** The key or the value of the current record. */
    public static final class Field {

        private final ByteBuffer bytes;
        private int start;
        private int size;
        private @Nullable ByteBuffer header;

        private Field(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        private void next() {
            size = skip(bytes);
            start = bytes.position() - size;
            header = null;
        }

        /** In bytes; negative for null. */
        public int size() {
            return size;
        }

        /** Whether it starts with this id, and no header names another. Allocates nothing. */
        boolean hasPrefix(int id) {
            return header == null
                    && size >= SchemaId.PREFIX_BYTES
                    && bytes.get(start) == 0
                    && bytes.getInt(start + 1) == id;
        }

        /** The schema that it names; null if it is null or names none. */
        public @Nullable SchemaId id() {
            return size < 0
                    ? null
                    : header == null ? SchemaId.ofPrefix(bytes.slice(start, size)) : SchemaId.ofFrame(header);
        }

        /** A copy, if it has an {@link #id}. */
        public byte[] frame() {
            return Objects.requireNonNull(SchemaId.frame(bytes.slice(start, size), header));
        }
    }
}
