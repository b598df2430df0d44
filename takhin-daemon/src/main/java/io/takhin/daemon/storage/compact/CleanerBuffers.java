package io.takhin.daemon.storage.compact;

import io.takhin.common.record.BatchFormat;
import java.lang.foreign.Arena;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import org.apache.kafka.storage.internals.log.Cleaner;

/**
 * Lends a {@link Cleaner} buffers outside the heap while it cleans a log with large batches. It would double its two
 * buffers on the heap until a batch fits, and takes no others as arguments. Used by one thread.
 */
final class CleanerBuffers implements AutoCloseable {
    /** A rewritten batch can be slightly larger than before. */
    private static final int MARGIN_BYTES = 1 << 20;

    private final Cleaner cleaner;
    private final int usualBytes;
    private final Arena memory = Arena.ofConfined();

    /** Does nothing unless the largest batch is large; {@code usualBytes} is the size of the cleaner's own buffers. */
    CleanerBuffers(Cleaner cleaner, int usualBytes, int largestBatchBytes) {
        this.cleaner = cleaner;
        this.usualBytes = usualBytes;
        if (largestBatchBytes > BatchFormat.LARGE_BYTES) {
            long bytes = (long) largestBatchBytes + MARGIN_BYTES;
            set(memory.allocate(bytes).asByteBuffer(), memory.allocate(bytes).asByteBuffer());
        }
    }

    private void set(ByteBuffer read, ByteBuffer write) {
        try {
            field("readBuffer").set(cleaner, read);
            field("writeBuffer").set(cleaner, write);
            // After each segment, the cleaner replaces buffers that are larger than this.
            field("ioBufferSize").setInt(cleaner, read.capacity());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Kafka's cleaner has other fields than expected", e);
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        var field = Cleaner.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public void close() {
        set(ByteBuffer.allocate(usualBytes), ByteBuffer.allocate(usualBytes));
        memory.close();
    }
}
