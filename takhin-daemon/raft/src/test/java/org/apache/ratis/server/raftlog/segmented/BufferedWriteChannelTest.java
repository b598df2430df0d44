package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes through the class that replaces Ratis's, and reads the entries back. */
class BufferedWriteChannelTest {

    @TempDir
    private Path directory;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 << 10);
    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("log_inprogress_0");
    }

    @Test
    void writesOnlyTheEntriesThatRatisReads() throws IOException {
        // Given: more entries than fit the buffer, with syncs of more than the small size
        var random = new Random(11);
        var entries = new ArrayList<LogEntryProto>();
        try (var log = open(false)) {
            for (int i = 0; i < 200; i++) {
                var entry = entry(i, 5_000 + random.nextInt(20_000));
                entries.add(entry);
                log.write(entry);
                if (i % 7 == 0) {
                    log.flush();
                    // Then: no zeros after the end marker
                    assertEquals(
                            SegmentFixture.HEADER_BYTES
                                    + Long.BYTES
                                    + entries.stream()
                                            .mapToLong(SegmentFixture::bytes)
                                            .sum(),
                            Files.size(file));
                }
            }
        }

        // Then
        assertEquals(entries, SegmentFixture.read(file));
    }

    @Test
    void appendsToAnExistingFile() throws IOException {
        // Given
        try (var log = open(false)) {
            log.write(entry(0, 100));
        }

        // When
        try (var log = open(true)) {
            log.write(entry(1, 200));
        }

        // Then
        assertEquals(List.of(entry(0, 100), entry(1, 200)), SegmentFixture.read(file));
    }

    @Test
    void writesEntriesLargerThanTheBuffer() throws IOException {
        var entries = List.of(entry(0, 10), entry(1, buffer.capacity()), entry(2, 20));
        try (var log = open(false)) {
            for (var entry : entries) {
                log.write(entry);
            }
        }
        assertEquals(entries, SegmentFixture.read(file));
    }

    @Test
    void allocatesSpaceAheadOfSmallEntries() throws IOException {
        // Given
        var entries = new ArrayList<LogEntryProto>();
        long room = 0;
        int grown = 0;
        try (var log = open(false)) {
            for (int i = 0; i < 1_000; i++) {
                entries.add(entry(i, 400));
                log.write(entries.getLast());

                // When
                log.flush();

                // Then
                grown += Files.size(file) > room ? 1 : 0;
                room = Files.size(file);
                if (i == 500) {
                    assertEquals(entries, SegmentFixture.read(file), "the rest of the file has no entries");
                }
            }
        }
        assertEquals(2, grown);
        assertEquals(entries, SegmentFixture.read(file));
    }

    private SegmentedRaftLogOutputStream open(boolean append) throws IOException {
        return new SegmentedRaftLogOutputStream(file.toFile(), append, 16 << 20, 4096, buffer);
    }

    @Test
    void keepsOnlySyncedEntriesAfterAFailedWrite() throws IOException {
        // Given: space for one and a half entries
        var first = entry(0, 1_000);
        int end = SegmentFixture.HEADER_BYTES + SegmentFixture.bytes(first);
        try (var disk = new FullDisk(file, end + 500)) {
            var log = BufferedWriteChannel.startWith(file.toFile(), disk, SegmentHeader.create(0), buffer);
            put(log, first);
            log.flush();
            put(log, entry(1, 1_000));

            // When
            assertThrows(IOException.class, log::flush);
            assertEquals(end + 500, Files.size(file));
            disk.extend();

            // Then: the failed write isn't repeated, as it would follow its own first half
            assertThrows(IOException.class, log::flush);
            assertThrows(IOException.class, () -> {
                put(log, entry(2, 10));
                log.flush();
            });
            log.close();
        }
        assertEquals(end, Files.size(file));
        assertEquals(List.of(first), SegmentFixture.read(file));
    }

    private static void put(BufferedWriteChannel log, LogEntryProto entry) throws IOException {
        var frame = SegmentFixture.frame(entry);
        log.writeToBuffer(frame.length, to -> to.put(frame));
    }
}
