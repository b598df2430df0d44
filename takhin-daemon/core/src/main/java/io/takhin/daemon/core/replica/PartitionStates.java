package io.takhin.daemon.core.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.IntTreePMap;

/**
 * The states of one topic's partitions in a data group, by partition number. Immutable. It keeps its packed form once
 * that has been computed, so a snapshot encodes only the topics that have changed since the previous one.
 *
 * <p>The packed form has the partitions that consist of nothing but offsets and a few producers, as idle partitions do.
 * All numbers are varints, as in {@link PackedState}:
 *
 * <pre>
 * page: for each partition, number | start offset | end offset - start offset | length | page of a {@link ProducerTable}
 * </pre>
 */
final class PartitionStates {

    static final PartitionStates EMPTY = new PartitionStates(IntTreePMap.empty());

    /** A page ends at this size, so that no string of a snapshot grows with the topic. */
    private static final int PAGE_BYTES = 16 << 10;

    /** Larger tables of producers are not packed here, because the copy would double their memory. */
    private static final int PRODUCER_BYTES_MAX = 128;

    /** The partitions whose state is not {@link PartitionState#EMPTY}. */
    private final IntTreePMap<PartitionState> byNumber;

    private volatile @Nullable Packed packed;

    /**
     * The form for snapshots.
     *
     * @param others the numbers of the partitions that are neither empty nor in the pages, in ascending order
     */
    record Packed(List<byte[]> pages, List<Integer> others) {}

    private PartitionStates(IntTreePMap<PartitionState> byNumber) {
        this.byNumber = byNumber;
    }

    /**
     * Reads {@link Packed#pages}.
     *
     * @throws RuntimeException if they are malformed
     */
    static PartitionStates ofPages(List<byte[]> pages) {
        var byNumber = IntTreePMap.<PartitionState>empty();
        for (var page : pages) {
            for (var in = ByteBuffer.wrap(page); in.hasRemaining(); ) {
                int number = Math.toIntExact(PackedState.get(in));
                long start = PackedState.get(in);
                long end = start + PackedState.get(in);
                long length = PackedState.get(in);
                if (length < 0 || length > PRODUCER_BYTES_MAX) {
                    throw new IllegalArgumentException(
                            "partition " + number + " has " + length + " bytes of producers");
                }
                var table = new byte[(int) length];
                in.get(table);
                var producers = length == 0 ? Producers.NONE : new Producers(ProducerTable.ofPages(List.of(table)));
                byNumber = byNumber.plus(number, new PartitionState(start, end, producers));
            }
        }
        var states = new PartitionStates(byNumber);
        states.packed = new Packed(List.copyOf(pages), List.of());
        return states;
    }

    PartitionState get(int number) {
        var state = byNumber.get(number);
        return state == null ? PartitionState.EMPTY : state;
    }

    /** A copy with another state of a partition. */
    PartitionStates with(int number, PartitionState state) {
        return new PartitionStates(
                state.equals(PartitionState.EMPTY) ? byNumber.minus(number) : byNumber.plus(number, state));
    }

    /** All states except the empty ones. */
    Collection<PartitionState> values() {
        return byNumber.values();
    }

    Packed packed() {
        var known = packed;
        if (known == null) {
            known = pack();
            packed = known;
        }
        return known;
    }

    private Packed pack() {
        var pages = new ArrayList<byte[]>();
        var others = new ArrayList<Integer>();
        int partitionBytesMax = 4 * PackedState.VARINT_BYTES_MAX + PRODUCER_BYTES_MAX;
        var page = ByteBuffer.allocate(
                (int) Math.min(PAGE_BYTES + partitionBytesMax, (long) byNumber.size() * partitionBytesMax));
        byNumber.forEach((number, state) -> {
            if (!isPlain(state)) {
                others.add(number);
                return;
            }
            var producers = state.producers().byId();
            var table = producers.isEmpty() ? new byte[0] : producers.toPages().getFirst();
            PackedState.put(page, number);
            PackedState.put(page, state.startOffset());
            PackedState.put(page, state.endOffset() - state.startOffset());
            PackedState.put(page, table.length);
            page.put(table);
            if (page.position() >= PAGE_BYTES) {
                pages.add(Arrays.copyOf(page.array(), page.position()));
                page.clear();
            }
        });
        if (page.position() > 0) {
            pages.add(Arrays.copyOf(page.array(), page.position()));
        }
        return new Packed(List.copyOf(pages), List.copyOf(others));
    }

    private static boolean isPlain(PartitionState state) {
        return !state.released()
                && state.mirror() == null
                && state.lost().ranges().isEmpty()
                && state.producers().byId().packedBytes() <= PRODUCER_BYTES_MAX;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PartitionStates that && byNumber.equals(that.byNumber);
    }

    @Override
    public int hashCode() {
        return byNumber.hashCode();
    }
}
