package io.takhin.raft.apply;

import io.takhin.raft.LogPosition;
import java.lang.foreign.Arena;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Assembles an entry that is too large for the Raft log from its parts, which are entries themselves. Other entries may
 * lie between them, so that a large entry delays neither other entries nor heartbeats. Big-endian:
 *
 * <pre>u8 0x7F | i32 size of the whole entry | i32 position of this part in it | bytes</pre>
 *
 * <p>A part at position 0 starts an entry and discards an incomplete one. Every other part must continue its
 * predecessor in the same term; otherwise the entry is discarded. The entry takes effect at the index of its last part.
 * The result depends on the log alone, provided that no snapshot is taken while an entry {@link #isPending is pending}.
 *
 * <p>The entry is assembled outside the heap. Not thread-safe.
 */
public final class EntryParts implements AutoCloseable {
    /** Maximum size of a whole entry, in bytes. */
    public static final int ENTRY_BYTES_MAX = 256 << 20;

    /** The first byte of a part. No entry of a state machine starts with it. */
    private static final byte KIND = 0x7F;

    private static final int HEADER_BYTES = 1 + 4 + 4;
    private static final int PART_BYTES = 2 << 20;

    /** An entry whose next part does not follow within this many entries was abandoned. */
    private static final int GAP_MAX = 10_000;

    /** Frees the memory of a pending entry if its replica is removed. */
    private static final Cleaner CLEANER = Cleaner.create();

    private Cleaner.@Nullable Cleanable memory;
    private @Nullable ByteBuffer entry;
    private LogPosition last = LogPosition.START;

    /** Creates an assembler without a pending entry. */
    public EntryParts() {}

    /** Whether an entry of the log is a part. */
    public static boolean isPart(ByteBuffer entry) {
        return entry.remaining() >= HEADER_BYTES && entry.get(entry.position()) == KIND;
    }

    /**
     * The parts of the entry that consists of these buffers, which stay unchanged. Each part is copied when it is
     * needed.
     */
    public static Iterator<ByteBuffer> split(List<ByteBuffer> entry) {
        var rest = new ArrayDeque<ByteBuffer>();
        entry.forEach(buffer -> rest.add(buffer.duplicate()));
        int size = entry.stream().mapToInt(ByteBuffer::remaining).sum();
        return IntStream.iterate(0, position -> position < size, position -> position + PART_BYTES)
                .mapToObj(position -> part(rest, size, position))
                .iterator();
    }

    private static ByteBuffer part(ArrayDeque<ByteBuffer> rest, int size, int position) {
        var part = ByteBuffer.allocate(HEADER_BYTES + Math.min(PART_BYTES, size - position))
                .put(KIND)
                .putInt(size)
                .putInt(position);
        while (part.hasRemaining()) {
            var next = rest.element();
            int count = Math.min(part.remaining(), next.remaining());
            part.put(next.slice(next.position(), count));
            if (!next.position(next.position() + count).hasRemaining()) {
                rest.remove();
            }
        }
        return part.flip();
    }

    /** A part that discards the pending entry. */
    public static ByteBuffer cancellation() {
        return ByteBuffer.allocate(HEADER_BYTES).put(0, KIND);
    }

    /**
     * Adds the part at a position of the log. Returns the entry if it is complete now. The caller may change that
     * buffer, which is valid until the next call of any method.
     */
    public Optional<ByteBuffer> add(LogPosition at, ByteBuffer part) {
        int size = part.getInt(part.position() + 1);
        int position = part.getInt(part.position() + 1 + 4);
        var bytes = part.slice(part.position() + HEADER_BYTES, part.remaining() - HEADER_BYTES);
        if (position == 0 || !isPending(at)) {
            close();
        }
        if (position == 0 && size > 0 && size <= ENTRY_BYTES_MAX) {
            allocate(size);
        }
        var whole = entry;
        if (whole == null
                || size != whole.capacity()
                || position != whole.position()
                || bytes.remaining() > whole.remaining()) {
            close();
            return Optional.empty();
        }
        last = at;
        return whole.put(bytes).hasRemaining()
                ? Optional.empty()
                : Optional.of(whole.duplicate().flip());
    }

    // close() closes the arena.
    @SuppressWarnings("MustBeClosedChecker")
    private void allocate(int size) {
        var arena = Arena.ofShared();
        memory = CLEANER.register(this, arena::close);
        entry = arena.allocate(size).asByteBuffer();
    }

    /** Whether an incomplete entry can still be continued at this position of the log. */
    public boolean isPending(LogPosition at) {
        return entry != null
                && entry.hasRemaining()
                && at.term() == last.term()
                && at.index() - last.index() <= GAP_MAX;
    }

    /** Discards the entry and frees its memory. The object can be used again. */
    @Override
    public void close() {
        if (memory != null) {
            memory.clean();
        }
        memory = null;
        entry = null;
    }
}
