package io.takhin.daemon.kafka.net;

import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import java.io.EOFException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.ScatteringByteChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.jspecify.annotations.Nullable;

/**
 * A frame of Kafka's protocol (length as i32, then that many bytes) while it is received and handled. Its buffer grows
 * with the received data, to at most four times the received size; the connection's previous frame counts as received.
 * Kafka's own class allocates the declared length at once. This class does so only for a large request, after its first
 * bytes have arrived, and from a separate pool outside the heap.
 */
final class IncomingFrame extends NetworkReceive {

    private static final int FIRST_BYTES = 64 << 10;
    private static final int GROWTH = 4;

    /** The JDK copies through a native buffer of the size that it is asked to read. */
    private static final int READ_BYTES_MAX = 1 << 20;

    private static final VarHandle RECEIVE = receive();

    /**
     * The previous frame counts as received up to this size, so that a typical Produce request needs only one buffer.
     */
    private static final int CREDIT_BYTES_MAX = 256 << 10;

    private final int bytesMax;
    private final int firstBytes;
    private final RequestMemory.Share memory;
    private final BooleanSupplier staysOpen;
    private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    private int bytes = -1;
    private @Nullable ByteBuffer buffer;
    private boolean starved;
    private @Nullable OversizedProduce oversized;
    private long parsingBytes;
    private long starvedSinceNs;

    /**
     * Receives the next frame of a connection.
     *
     * @param previousBytes the size of the connection's previous frame, 0 without one
     * @param staysOpen called when the client has closed its sending half between two frames: whether the connection
     *     stays open for pending responses
     */
    IncomingFrame(
            String connection, int bytesMax, int previousBytes, RequestMemory.Share memory, BooleanSupplier staysOpen) {
        super(connection);
        this.bytesMax = bytesMax;
        this.firstBytes = Math.max(FIRST_BYTES, GROWTH * Math.min(previousBytes, CREDIT_BYTES_MAX));
        this.memory = memory;
        this.staysOpen = staysOpen;
    }

    /**
     * Accesses the private field {@code receive} of Kafka's channel. The channel creates its own {@code NetworkReceive}
     * unless this field is set, and no constructor accepts a replacement.
     */
    private static VarHandle receive() {
        try {
            return MethodHandles.privateLookupIn(KafkaChannel.class, MethodHandles.lookup())
                    .findVarHandle(KafkaChannel.class, "receive", NetworkReceive.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** Creates the memory of the connection's next frame. */
    RequestMemory.Share nextMemory() {
        return memory.next();
    }

    /** Makes a channel receive its next frame into this object. */
    void receiveFrom(KafkaChannel channel) {
        RECEIVE.set(channel, this);
    }

    @Override
    public long readFrom(ScatteringByteChannel channel) throws IOException {
        long read = 0;
        if (length.hasRemaining()) {
            int count = channel.read(length);
            if (count < 0) {
                if (length.position() == 0 && staysOpen.getAsBoolean()) {
                    return 0;
                }
                throw new EOFException();
            }
            read += count;
            if (length.hasRemaining()) {
                return read;
            }
            bytes = length.getInt(0);
            if (bytes < 0 || bytes > Math.max(bytesMax, OversizedProduce.BYTES_MAX)) {
                throw new InvalidReceiveException("a frame of " + bytes + " bytes exceeds the limit of " + bytesMax);
            }
        }
        if (bytes > bytesMax) {
            return read + readOversized(channel);
        }
        while (ensureCapacity()) {
            var target = Objects.requireNonNull(buffer);
            int count = channel.read(target.limit(Math.min(target.capacity(), target.position() + READ_BYTES_MAX)));
            target.limit(target.capacity());
            if (count < 0) {
                throw new EOFException();
            }
            read += count;
            // Other connections get their turn during a large request.
            if (count == 0 || complete() || read >= BatchFormat.LARGE_BYTES) {
                break;
            }
        }
        return read;
    }

    /** Reads a frame above the limit without keeping its records. */
    private long readOversized(ScatteringByteChannel channel) throws IOException {
        if (oversized == null) {
            starved = !memory.tryAdd(OversizedProduce.MEMORY_BYTES);
            if (starved) {
                return 0;
            }
            oversized = new OversizedProduce(bytes, bytesMax);
        }
        long read = oversized.readFrom(channel);
        buffer = oversized.withoutRecords().orElse(null);
        return read;
    }

    /** Why the request is refused if its frame exceeded the limit. Its payload then lacks the records. */
    Optional<String> refusal() {
        return Optional.ofNullable(oversized).map(OversizedProduce::problem);
    }

    /** Extends the buffer if it is full. Without memory the channel stops reading until some is released. */
    private boolean ensureCapacity() throws IOException {
        var now = buffer;
        if (now != null && now.hasRemaining()) {
            return true;
        }
        boolean isLarge = now != null && bytes > BatchFormat.LARGE_BYTES;
        boolean isWhole = isLarge || bytes <= firstBytes;
        int size = isWhole ? bytes : Math.min(bytes, now == null ? FIRST_BYTES : now.capacity() * GROWTH);
        starved = !(isLarge ? memory.tryAddLarge(size) : memory.tryAdd(size));
        if (starved) {
            return false;
        }
        var larger = BatchBuffers.allocate(size);
        if (now != null) {
            larger.put(now.flip());
            memory.remove(now.capacity());
        }
        if (isLarge) {
            memory.complete();
        }
        buffer = larger;
        return true;
    }

    @Override
    public boolean complete() {
        return buffer != null && (oversized != null || buffer.position() == bytes);
    }

    @Override
    public boolean requiredMemoryAmountKnown() {
        return bytes >= 0;
    }

    /** Kafka's channel stops reading while this is false. */
    @Override
    public boolean memoryAllocated() {
        return !starved;
    }

    @Override
    public ByteBuffer payload() {
        return buffer == null ? ByteBuffer.allocate(0) : buffer;
    }

    @Override
    public int bytesRead() {
        return length.position() + (oversized != null ? oversized.bytesRead() : buffer == null ? 0 : buffer.position());
    }

    @Override
    public int size() {
        return Integer.BYTES + Math.max(0, bytes);
    }

    /** Reserves the maximum memory that parsing the frame may take; false if it is not available. */
    boolean reserveForParsing(long maxBytes) {
        boolean reserved = memory.tryAdd(maxBytes);
        parsingBytes = reserved ? maxBytes : 0;
        if (!reserved && starvedSinceNs == 0) {
            starvedSinceNs = System.nanoTime();
        }
        return reserved;
    }

    /** Whether the frame is complete and has waited for a long time for the memory to parse it. */
    boolean isStarved(long nowNs, long allowedNs) {
        return starvedSinceNs != 0 && nowNs - starvedSinceNs > allowedNs;
    }

    /** Replaces the reservation for parsing by the actual size of the parsed request, until {@link #close}. */
    void parsed(long occupied) {
        memory.add(occupied - parsingBytes);
        parsingBytes = 0;
    }

    /** Reserves memory until {@link #close}; false if it is not available. */
    boolean reserve(long more) {
        return memory.tryAdd(more);
    }

    /** Reserves more memory, or releases some if negative; false if it is not available. */
    boolean adjust(long more) {
        if (more > 0) {
            return memory.tryAdd(more);
        }
        memory.add(more);
        memory.complete();
        return true;
    }

    /** Counts the frame as a queued append until its bytes are released. */
    void queue() {
        memory.queue();
    }

    /** Releases the frame's bytes. The parsed request remains counted. Idempotent. */
    void releaseBytes() {
        var held = buffer;
        buffer = null;
        if (held != null) {
            memory.unqueue();
            if (!memory.removeLarge()) {
                memory.remove(held.capacity());
            }
            memory.complete();
        }
    }

    /** Releases all memory. Idempotent. */
    @Override
    public void close() {
        buffer = null;
        memory.close();
    }
}
