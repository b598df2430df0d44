package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.LogSegment.Op;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSegmentTest {

    private static final SizeInBytes MAX = SizeInBytes.valueOf("9MB");

    @TempDir
    Path directory;

    private RaftStorage storage;
    private Path file;
    private LogSegment segment;

    @BeforeEach
    void open() throws IOException {
        storage = StorageImplUtils.newRaftStorage(
                directory.toFile(), SizeInBytes.valueOf("0"), StartupOption.RECOVER, CorruptionPolicy.EXCEPTION);
        storage.initialize();
        segment = LogSegment.newOpenSegment(storage, 1, MAX, null);
        file = segment.getFile().toPath();
    }

    @Test
    void readsAheadOnlySmallEntriesThatAreSynced() throws IOException {
        // Given
        append(1, 3, 100);
        append(4, 5, 1 << 20);

        // When
        var unsynced = segment.read(position(1), 1);
        var synced = segment.read(position(2), 5);

        // Then
        assertEquals(List.of(entry(1, 100)), unsynced);
        assertEquals(List.of(entry(2, 100), entry(3, 100)), synced);
        assertEquals(entry(5, 1 << 20), read(5));
    }

    @Test
    void findsItsFileUnderEitherNameAfterClosing() throws IOException {
        // Given
        append(1, 10, 100);
        segment.close();

        // When
        var before = read(3);
        Files.move(file, segment.getFile().toPath());
        var after = read(3);

        // Then
        assertEquals(entry(3, 100), before);
        assertEquals(before, after);
        assertEquals("log_1-10", segment.toString());
    }

    @Test
    void forgetsTruncatedEntries() throws IOException {
        // Given
        append(1, 10, 100);
        long bytes = segment.getTotalFileSize();
        append(11, 20, 100);

        // When
        segment.truncate(11);

        // Then
        assertEquals(bytes, segment.getTotalFileSize());
        assertEquals(10, segment.getLastTermIndex().getIndex());
        assertNull(segment.getLogRecord(11));
        assertEquals(entry(10, 100), read(10));
        assertThrows(IllegalStateException.class, () -> append(11, 11, 100));
    }

    @Test
    void findsItsFileUnderTheNameBeforeTruncation() throws IOException {
        // Given
        append(1, 10, 100);
        segment.close();
        Files.move(file, segment.getFile().toPath());

        // When: the log's writer hasn't renamed the file yet
        segment.truncate(8);
        segment.truncate(6);

        // Then
        assertEquals(entry(3, 100), read(3));
        assertEquals("log_1-5", segment.toString());
    }

    @Test
    void reportsAMissingFile() throws IOException {
        // Given
        append(1, 10, 100);

        // When
        Files.delete(file);

        // Then
        assertThrows(RaftLogIOException.class, () -> read(3));
    }

    @Test
    void indexesAnExistingFile() throws IOException {
        // Given
        append(1, 10, 100);
        long bytes = segment.getTotalFileSize();

        // When
        var path = LogSegmentPath.matchLogSegment(file);
        var loaded = LogSegment.loadSegment(storage, file.toFile(), path.getStartEnd(), MAX, true, null, null);

        // Then
        assertEquals(bytes, loaded.getTotalFileSize());
        assertEquals(bytes, Files.size(file));
        assertEquals(entry(10, 100), loaded.read(position(10), 10).getFirst());
    }

    private TermIndex position(long index) {
        return segment.getLogRecord(index).getTermIndex();
    }

    private LogEntryProto read(long index) throws IOException {
        return segment.read(position(index), index).getFirst();
    }

    /** Adds an entry to the file as well, as the log's writer does. */
    private void append(long first, long last, int bytes) throws IOException {
        var entries = LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, bytes))
                .toList();
        entries.forEach(entry -> segment.appendToOpenSegment(entry, Op.WRITE_CACHE_WITHOUT_STATE_MACHINE_CACHE, true));
        try (var log = new SegmentedRaftLogOutputStream(
                file.toFile(), first > 1, 16 << 20, 4096, ByteBuffer.allocate(64 << 10))) {
            for (var entry : entries) {
                log.write(entry);
            }
        }
    }
}
