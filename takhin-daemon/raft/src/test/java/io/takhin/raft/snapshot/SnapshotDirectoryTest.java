package io.takhin.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.raft.LogPosition;
import io.takhin.testing.SmallDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDirectoryTest {

    private static final int BYTES = 200_000;

    @TempDir
    private Path directory;

    private static Snapshot snapshot(int index, int bytes) {
        return new Snapshot(new LogPosition(1, index), new byte[bytes]);
    }

    @Test
    void writesTheNextSnapshotsOnAFullDisk() throws IOException {
        try (var disks = new SmallDisks()) {
            assumeTrue(disks.mount(directory, 4), "a disk of its own needs a user who may mount one");
            // Given
            var snapshots = new SnapshotDirectory(directory.resolve("data-0"), 0);
            for (int index = 1; index <= 3; index++) {
                snapshots.write(snapshot(index, BYTES));
            }
            disks.fill();

            // When
            snapshots.write(snapshot(4, BYTES));
            snapshots.write(snapshot(5, BYTES - 10_000));
            var tooLarge = snapshot(6, BYTES + 30_000);
            assertThrows(IOException.class, () -> snapshots.write(tooLarge));
            var newest = snapshots.newest().orElseThrow();
            disks.empty();
            snapshots.write(tooLarge);

            // Then
            assertEquals(5, newest.at().index());
            assertArrayEquals(new byte[BYTES - 10_000], newest.body());
            assertEquals(6, snapshots.newest().orElseThrow().at().index());
            try (var files = Files.list(directory.resolve("data-0"))) {
                assertEquals(3, files.count());
            }
        }
    }
}
