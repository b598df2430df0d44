package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class EntryCacheTest {
    private static final int LARGE_BYTES = 1_000_000;

    private EntryCache cache = new EntryCache(384 << 20);

    @Test
    void keepsUnsyncedEntriesWhateverTheirSize() {
        // Given
        append(1, 8, LARGE_BYTES);

        // When
        cache.evict(2);

        // Then
        assertEquals(List.of(3L, 4L, 5L, 6L, 7L, 8L), cached());
    }

    @Test
    void keepsSyncedEntriesOnlyUntilTheSlowestReaderHasThem() {
        // Given
        append(1, 8, 100);

        // When
        cache.evict(8, 9, 7, 8);

        // Then
        assertEquals(List.of(7L, 8L), cached());
    }

    @Test
    void keepsNothingForAReaderThatLagsTooFar() {
        // Given
        append(1, 8, LARGE_BYTES);

        // When
        cache.evict(8, 1, 8);

        // Then
        assertEquals(List.of(8L), cached());
    }

    @Test
    void keepsMoreForALaggingReaderOnALargeHeapButNotWithoutLimit() {
        // Given
        cache = new EntryCache(64L << 30);
        append(1, 16, LARGE_BYTES);

        // When
        cache.evict(16, 1);

        // Then
        assertEquals(8, cached().size());
        append(17, 17, LARGE_BYTES);
        cache.evict(17, 1);
        assertEquals(List.of(), cached());
    }

    @Test
    void forgetsTruncatedEntries() {
        // Given
        append(1, 8, 100);

        // When
        cache.truncate(3);

        // Then
        assertEquals(List.of(1L, 2L), cached());
    }

    @Test
    void keepsALimitedReadAheadUntilItIsUsed() {
        // When
        cache.addReadAhead(LongStream.rangeClosed(1, 8)
                .mapToObj(index -> entry(index, LARGE_BYTES))
                .toList());
        cache.evict(8);

        // Then
        assertEquals(List.of(7L, 8L), cached());
        assertEquals(List.of(), cached());
    }

    private void append(long first, long last, int bytes) {
        LongStream.rangeClosed(first, last).forEach(index -> cache.append(entry(index, bytes)));
    }

    private List<Long> cached() {
        return LongStream.rangeClosed(1, 8)
                .filter(index -> cache.get(TermIndex.valueOf(entry(index, 1))) != null)
                .boxed()
                .toList();
    }
}
