package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.HEADER_BYTES;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.bytes;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.frame;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.read;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentFixture.Origin;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads logs after a kill, a full disk, a power failure or bit rot. */
@ParameterizedClass
@EnumSource(Origin.class)
class SegmentRecoveryTest {

    private static final int ZEROS = 300;
    private static final int SECTOR_BYTES = 512;

    @Parameter
    private Origin origin;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void prepare() throws IOException {
        file = Files.createDirectory(directory.resolve("current")).resolve("log_inprogress_7");
    }

    /** Sizes of data for which the length field takes one, two and three bytes. */
    @ParameterizedTest
    @ValueSource(ints = {50, 2_000, 17_000})
    void keepsWhatComesBeforeAnEntryThatWasCutAnywhere(int size) throws IOException {
        // Given
        var kept = List.of(entry(7, 100), entry(8, 3));
        var last = entry(9, size);
        var before = write(file, origin, with(kept, last));
        int start = HEADER_BYTES + bytes(kept.get(0)) + bytes(kept.get(1));
        var whole = Files.readAllBytes(file);
        boolean same = true;

        try (var damaged = FileChannel.open(file, StandardOpenOption.WRITE)) {
            int end = start + bytes(last);
            for (int cut : cuts(start, end)) {
                // When: the earlier contents follow the cut
                if (cut < before.length) {
                    damaged.write(ByteBuffer.wrap(before, cut, end - cut), cut);
                    same &= Arrays.equals(before, cut, end, whole, cut, end);
                } else {
                    damaged.truncate(cut);
                    same = false;
                }
                end = cut;

                // Then
                assertEquals(same ? with(kept, last) : kept, read(file), "cut after " + (cut - start) + " bytes");
            }
        }
    }

    /** Every position from the end to the start; for a large entry, fewer within its data. */
    private static int[] cuts(int start, int end) {
        return IntStream.iterate(end - 1, cut -> cut >= start, cut -> cut - 1)
                .filter(cut -> end - start < 3_000 || cut < start + 60 || cut > end - 60 || cut % 97 == 0)
                .toArray();
    }

    /** File systems leave zeros after a power failure. */
    @ParameterizedTest
    @ValueSource(ints = {0, ZEROS})
    void keepsTheSameWhereZerosFollowTheCut(int more) throws IOException {
        // Given
        var kept = List.of(entry(7, 100), entry(8, 3));
        var last = entry(9, 2_000);
        write(file, origin, with(kept, last));
        int start = HEADER_BYTES + bytes(kept.get(0)) + bytes(kept.get(1));
        var whole = Files.readAllBytes(file);
        Files.write(file, new byte[more], StandardOpenOption.APPEND);
        boolean same = true;

        try (var damaged = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int cut = start + bytes(last) - 1; cut >= start; cut--) {
                // When
                damaged.write(ByteBuffer.allocate(1), cut);
                same &= whole[cut] == 0;

                // Then: an entry that ends in zeros is intact without them
                assertEquals(same ? with(kept, last) : kept, read(file), "cut after " + (cut - start) + " bytes");
            }
        }
    }

    @Test
    @Tag("long")
    void rejectsDamageBeforeOtherEntries() throws IOException {
        // Given
        var entries = List.of(entry(7, 100), entry(8, 300), entry(9, 20));
        write(file, origin, entries);
        var whole = Files.readAllBytes(file);

        try (var damaged = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int at = HEADER_BYTES; at < HEADER_BYTES + bytes(entries.get(0)) + bytes(entries.get(1)); at++) {
                for (int bit = 0; bit < 8; bit++) {
                    // When
                    damaged.write(ByteBuffer.wrap(new byte[] {(byte) (whole[at] ^ 1 << bit)}), at);

                    // Then
                    assertThrows(IOException.class, () -> read(file), "byte " + at + ", bit " + bit);
                }
                damaged.write(ByteBuffer.wrap(whole, at, 1), at);
            }
        }
        assertEquals(entries, read(file));
    }

    @Test
    void rejectsDamageToTheLastEntryOfACleanlyClosedLog() throws IOException {
        // Given
        var entries = List.of(entry(7, 100), entry(8, 300));
        write(file, origin, entries.subList(0, 1));
        try (var out = append(entries.getFirst())) {
            out.write(entries.get(1));
        }
        assertEquals(entries, read(file));

        // When
        try (var damaged = FileChannel.open(file, StandardOpenOption.WRITE)) {
            damaged.write(ByteBuffer.allocate(2), damaged.size() - 100);
        }

        // Then
        assertThrows(IOException.class, () -> read(file));
    }

    @Test
    void rejectsAClosedFileWithMissingEntries() throws IOException {
        // Given
        var entries = List.of(entry(7, 100), entry(8, 300));
        write(file, origin, entries);
        var whole =
                Arrays.copyOf(Files.readAllBytes(file), HEADER_BYTES + bytes(entries.get(0)) + bytes(entries.get(1)));
        var closed = file.resolveSibling("log_7-8");

        // When
        for (int cut : new int[] {0, 3, HEADER_BYTES, 50, whole.length - 300, whole.length - 1}) {
            Files.write(closed, Arrays.copyOf(whole, cut));

            // Then
            assertThrows(IOException.class, () -> read(closed), "cut after " + cut);
        }
        Files.write(closed, whole);
        assertEquals(entries, read(closed));
    }

    @Test
    void treatsAnIncompleteHeaderAsAnEmptyLog() throws IOException {
        write(file, origin, List.of(entry(7, 1)));
        var whole = Files.readAllBytes(file);
        for (int cut = 1; cut < HEADER_BYTES; cut++) {
            Files.write(file, Arrays.copyOf(whole, cut));
            assertEquals(List.of(), read(file));
        }
        // The state. SegmentScan checks the id before it.
        whole[3] ^= 1;
        Files.write(file, whole);
        assertThrows(IOException.class, () -> read(file));
    }

    @Test
    void appendsToTheLogOfAnEarlierRun() throws IOException {
        // Given
        write(file, origin, List.of(entry(7, 100)));

        // When: the process is killed again
        var out = append(entry(7, 100));
        out.write(entry(8, 200));
        out.flush();

        // Then
        assertEquals(List.of(entry(7, 100), entry(8, 200)), read(file));
    }

    /** A disk may write unsynced blocks in any order. */
    @Test
    void keepsSyncedEntriesWhereverAPowerFailureCutTheRest() throws IOException {
        // Given
        var before = write(file, origin, List.of(entry(7, 700)));
        int synced = HEADER_BYTES + bytes(entry(7, 700));
        var whole = Files.readAllBytes(file);
        var entries = new ArrayList<>(List.of(entry(7, 700)));
        var group = new ByteArrayOutputStream();
        var salt = SegmentHeader.read(ByteBuffer.wrap(whole)).orElseThrow();
        for (int index = 8; index < 20; index++) {
            entries.add(entry(index, 40 * index));
            var frame = ByteBuffer.wrap(frame(entries.getLast()));
            int checksum = frame.limit() - Integer.BYTES;
            group.write(frame.putInt(checksum, frame.getInt(checksum) ^ salt.mask(index == 8))
                    .array());
        }
        var written = Arrays.copyOf(whole, Math.max(whole.length, synced + group.size()));
        System.arraycopy(group.toByteArray(), 0, written, synced, group.size());
        Files.write(file, written);
        assertEquals(entries, read(file));

        var random = new Random(5);
        for (int round = 0; round < 500; round++) {
            // When
            var left = written.clone();
            for (int sector = synced / SECTOR_BYTES; sector * SECTOR_BYTES < synced + group.size(); sector++) {
                if (random.nextInt(4) == 0) {
                    int from = Math.max(synced, sector * SECTOR_BYTES);
                    int to = Math.min(left.length, (sector + 1) * SECTOR_BYTES);
                    Arrays.fill(left, from, to, (byte) 0);
                    System.arraycopy(
                            before,
                            Math.min(from, before.length),
                            left,
                            from,
                            Math.clamp(before.length - from, 0, to - from));
                }
            }
            Files.write(file, left);
            var found = read(file);

            // Then
            assertFalse(found.isEmpty());
            assertEquals(entries.subList(0, found.size()), found, "round " + round);
        }
    }

    /**
     * Appends after the only entry, as the server does after a start: it first truncates the file after the last entry.
     */
    private SegmentedRaftLogOutputStream append(LogEntryProto only) throws IOException {
        try (var found = FileChannel.open(file, StandardOpenOption.WRITE)) {
            found.truncate(HEADER_BYTES + bytes(only));
        }
        return new SegmentedRaftLogOutputStream(file.toFile(), true, 16 << 20, 4096, ByteBuffer.allocate(64 << 10));
    }

    private static List<LogEntryProto> with(List<LogEntryProto> entries, LogEntryProto last) {
        var all = new ArrayList<>(entries);
        all.add(last);
        return all;
    }
}
