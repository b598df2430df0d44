package io.takhin.daemon.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SegmentWritebackTest {

    private final List<Piece> pieces = new ArrayList<>();
    private final AtomicLong nowNs = new AtomicLong();
    private final SegmentWriteback writeback = new SegmentWriteback(
            (file, from, bytes) -> pieces.add(new Piece(file, from, bytes)), Runnable::run, nowNs::get);

    private record Piece(Path file, long from, long bytes) {}

    @Test
    void writesSegmentsAheadInWholePages() {
        // When
        for (var file : List.of("first", "second")) {
            for (long size = 0; size < 4 << 20; size += 6000) {
                writeback.appended(Path.of(file), size, size + 6000);
            }
        }

        // Then: each segment from its start, without a gap
        var ends = new TreeMap<Path, Long>();
        for (var piece : pieces) {
            assertEquals(ends.getOrDefault(piece.file, 0L), piece.from);
            assertEquals(0, piece.bytes % 4096);
            assertTrue(piece.bytes >= 2 << 20);
            ends.put(piece.file, piece.from + piece.bytes);
        }
        assertEquals(2, ends.size());
    }

    @Test
    void writesSlowlyGrowingSegmentsAheadInSmallPieces() {
        // When: 10 KB per second
        for (long size = 0; size < 200_000; size += 10_000) {
            nowNs.addAndGet(1_000_000_000);
            writeback.appended(Path.of("segment"), size, size + 10_000);
        }

        // Then
        assertEquals(
                List.of(68L << 10, 68L << 10), pieces.stream().map(Piece::bytes).toList());
    }
}
