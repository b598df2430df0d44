package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes and deletes log files as Ratis does. */
class SpareSegmentsTest {

    @TempDir
    private Path directory;

    private Path current;

    @BeforeEach
    void create() throws IOException {
        current = Files.createDirectory(directory.resolve("current"));
    }

    @Test
    void overwritesAPurgedFile() throws IOException {
        // Given
        var first = segment(1);
        var key = key(first);
        var second = segment(2);

        // When
        Files.delete(first);
        var third = segment(3);

        // Then
        assertEquals(key, key(third));
        assertEquals(List.of(entry(3, 100)), read(third));
        assertEquals(List.of(entry(2, 100)), read(second));
    }

    @Test
    void neverReusesFilesThatHaveAnotherName() throws IOException {
        // Given
        var first = segment(1);
        segment(2);
        var backup = Files.createLink(directory.resolve("backup"), first);

        // When
        var third = segment(3);
        Files.delete(first);
        var fourth = segment(4);

        // Then
        for (var later : List.of(third, fourth)) {
            assertFalse(Files.isSameFile(backup, later));
        }
        assertEquals(List.of(entry(1, 100)), read(Files.move(backup, first)));
    }

    @Test
    void keepsNoMoreFilesThanTheLogHas() throws IOException {
        // Given
        int all = 3 * SpareSegments.KEPT_MAX;
        for (int index = 1; index <= all; index++) {
            segment(index);
        }

        // When
        for (int index = 1; index < all; index++) {
            Files.delete(current.resolve("log_" + index + "-" + index));
        }

        // Then
        assertEquals(SpareSegments.KEPT_MAX, spares());
        for (int index = all + 1; index <= all + SpareSegments.KEPT_MAX; index++) {
            Files.delete(segment(index));
            assertTrue(spares() <= SpareSegments.KEPT_MAX);
        }
    }

    /** Writes a file with one entry and closes it. */
    private Path segment(long index) throws IOException {
        var open = current.resolve("log_inprogress_" + index);
        try (var log =
                new SegmentedRaftLogOutputStream(open.toFile(), false, 16 << 20, 4096, ByteBuffer.allocate(4096))) {
            log.write(entry(index, 100));
        }
        return Files.move(open, current.resolve("log_" + index + "-" + index));
    }

    private int spares() {
        return Objects.requireNonNull(directory.resolve("spare").toFile().list()).length;
    }

    private static Object key(Path file) throws IOException {
        return Objects.requireNonNull(Files.getAttribute(file, "unix:ino"));
    }
}
