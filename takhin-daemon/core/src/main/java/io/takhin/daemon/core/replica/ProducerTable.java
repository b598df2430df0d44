package io.takhin.daemon.core.replica;

import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The producers of a partition by id, packed into pages of bytes: as objects, each would take ten times as much memory.
 * Immutable; a change copies one page. Iteration is in the order of the ids.
 *
 * <pre>
 * page: for each producer, varint id - previous id in the page | varint length | {@link PackedState}
 * </pre>
 */
public final class ProducerTable extends AbstractMap<Long, ProducerState> {
    static final ProducerTable EMPTY = new ProducerTable(TreePMap.empty(), 0, 0);

    /** A page is split at this size. Larger pages save memory, and smaller pages make each append faster. */
    private static final int PAGE_BYTES = 1024;

    /** The pages by their first id; none is empty. */
    private final TreePMap<Long, byte[]> pages;

    private final int size;
    private final long packedBytes;

    private ProducerTable(TreePMap<Long, byte[]> pages, int size, long packedBytes) {
        this.pages = pages;
        this.size = size;
        this.packedBytes = packedBytes;
    }

    /** A table with the entries of a map. */
    static ProducerTable of(Map<Long, ProducerState> byId) {
        var writer = new Writer(EMPTY, PAGE_BYTES);
        new TreeMap<>(byId).forEach((id, state) -> writer.add(id, PackedState.of(state)));
        return writer.finish();
    }

    /**
     * Reads the result of {@link #toPages}.
     *
     * @throws RuntimeException if the pages are malformed
     */
    static ProducerTable ofPages(List<byte[]> pages) {
        var writer = new Writer(EMPTY, PAGE_BYTES);
        for (var page : pages) {
            for (var cursor = new Cursor(page); cursor.next(); ) {
                var _ = PackedState.read(cursor.state());
                writer.add(cursor.id, cursor.state());
            }
        }
        return writer.finish();
    }

    /** The pages for a snapshot. Equal tables give equal pages, however they were built. */
    List<byte[]> toPages() {
        return List.copyOf(replaced(packed -> packed).pages.values());
    }

    /** The size of all pages, in bytes. The table takes about an eighth more on the heap. */
    public long packedBytes() {
        return packedBytes;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean containsKey(@Nullable Object id) {
        return id instanceof Long number && find(number) != null;
    }

    @Override
    public @Nullable ProducerState get(@Nullable Object id) {
        var packed = id instanceof Long number ? find(number) : null;
        return packed == null ? null : PackedState.read(packed);
    }

    private @Nullable ByteBuffer find(long id) {
        var page = pages.floorEntry(id);
        if (page != null) {
            for (var cursor = new Cursor(page.getValue()); cursor.next() && cursor.id <= id; ) {
                if (cursor.id == id) {
                    return cursor.state();
                }
            }
        }
        return null;
    }

    /** A copy with a new or changed producer. */
    ProducerTable plus(long id, ProducerState state) {
        var floor = pages.floorEntry(id);
        var page = floor == null && !pages.isEmpty() ? pages.firstEntry() : floor;
        var bytes = page == null ? new byte[0] : page.getValue();
        var others =
                page == null ? this : new ProducerTable(pages.minus(page.getKey()), size, packedBytes - bytes.length);
        var writer = new Writer(others, bytes.length >= PAGE_BYTES ? PAGE_BYTES * 2 / 3 : 2 * PAGE_BYTES);
        boolean added = false;
        for (var cursor = new Cursor(bytes); cursor.next(); ) {
            writer.size--;
            if (!added && cursor.id >= id) {
                writer.add(id, PackedState.of(state));
                added = true;
            }
            if (cursor.id != id) {
                writer.add(cursor.id, cursor.state());
            }
        }
        if (!added) {
            writer.add(id, PackedState.of(state));
        }
        return writer.finish();
    }

    /** A copy with each packed state replaced by the result of a function, or removed if that is null. */
    ProducerTable replaced(Function<ByteBuffer, @Nullable ByteBuffer> replacement) {
        var writer = new Writer(EMPTY, PAGE_BYTES);
        for (var page : pages.values()) {
            for (var cursor = new Cursor(page); cursor.next(); ) {
                var next = replacement.apply(cursor.state());
                if (next != null) {
                    writer.add(cursor.id, next);
                }
            }
        }
        return writer.finish();
    }

    /** Passes each packed state to a consumer, which must not change it. */
    void forEachPacked(Consumer<ByteBuffer> consumer) {
        for (var page : pages.values()) {
            for (var cursor = new Cursor(page); cursor.next(); ) {
                consumer.accept(cursor.state());
            }
        }
    }

    /** Whether {@link PackedState#isIdle} holds for any producer. */
    boolean anyIdleSince(long beforeMs) {
        for (var page : pages.values()) {
            for (var cursor = new Cursor(page); cursor.next(); ) {
                if (PackedState.isIdle(cursor.state(), beforeMs)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public Set<Entry<Long, ProducerState>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<Long, ProducerState>> iterator() {
                return pages.values().stream()
                        .flatMap(page -> entries(page).stream())
                        .iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private static List<Entry<Long, ProducerState>> entries(byte[] page) {
        var entries = new ArrayList<Entry<Long, ProducerState>>();
        for (var cursor = new Cursor(page); cursor.next(); ) {
            entries.add(Map.entry(cursor.id, PackedState.read(cursor.state())));
        }
        return entries;
    }

    /** Reads the producers of a page one after the other. */
    private static final class Cursor {
        private final ByteBuffer in;
        private long id;
        private int stateBytes;

        Cursor(byte[] page) {
            in = ByteBuffer.wrap(page);
        }

        boolean next() {
            if (!in.position(in.position() + stateBytes).hasRemaining()) {
                return false;
            }
            id += PackedState.get(in);
            stateBytes = Math.toIntExact(PackedState.get(in));
            return true;
        }

        ByteBuffer state() {
            return in.slice(in.position(), stateBytes);
        }
    }

    /** Adds pages to a table, from producers in the order of their ids. */
    private static final class Writer {
        private final int pageBytes;
        private ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES / 8);
        private TreePMap<Long, byte[]> pages;
        private int size;
        private long packedBytes;
        private long firstId;
        private long previousId = -1;

        Writer(ProducerTable start, int pageBytes) {
            this.pageBytes = pageBytes;
            this.pages = start.pages;
            this.size = start.size;
            this.packedBytes = start.packedBytes;
        }

        void add(long id, ByteBuffer state) {
            if (id <= previousId) {
                throw new IllegalArgumentException("producer " + id + " follows producer " + previousId);
            }
            int needed = 2 * PackedState.VARINT_BYTES_MAX + state.remaining();
            if (page.remaining() < needed) {
                page = ByteBuffer.allocate(3 * page.capacity() + needed).put(page.flip());
            }
            boolean first = page.position() == 0;
            firstId = first ? id : firstId;
            PackedState.put(page, first ? id : id - previousId);
            PackedState.put(page, state.remaining());
            page.put(state);
            previousId = id;
            size++;
            if (page.position() >= pageBytes) {
                endPage();
            }
        }

        private void endPage() {
            if (page.position() > 0) {
                var bytes = new byte[page.position()];
                page.flip().get(bytes).clear();
                pages = pages.plus(firstId, bytes);
                packedBytes += bytes.length;
            }
        }

        ProducerTable finish() {
            endPage();
            return size == 0 ? EMPTY : new ProducerTable(pages, size, packedBytes);
        }
    }
}
