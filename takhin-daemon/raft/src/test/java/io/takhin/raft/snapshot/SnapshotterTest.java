package io.takhin.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.Attempts;
import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How long the Raft log is kept for a follower that has copied the snapshot at index 10, while the newest is at 100.
 */
class SnapshotterTest {

    private long nowNanos;

    @ParameterizedTest
    @CsvSource({
        "50, 599, 10, it still receives the entries",
        "50, 600, 100, it has used up its ten minutes",
        "100, 30, 100, it has caught up",
        "5, 30, 100, it has given up the copy"
    })
    void theLogIsKeptWhileAFollowerCatchesUp(
            long matchIndex, int seconds, long releasable, String why, @TempDir Path directory) throws IOException {
        // Given
        var store = new SnapshotDirectory(directory.resolve("data-0"), 0);
        var snapshotter = new Snapshotter("data-0", store, Runnable::run, () -> {}, () -> nowNanos, Attempts.UNTRACKED);
        for (int index : new int[] {10, 100}) {
            store.write(new Snapshot(new LogPosition(1, index), new byte[1]));
            snapshotter.open();
            snapshotter.newestForCopy();
        }

        // When
        for (int second = 1; second <= seconds; second++) {
            nowNanos = TimeUnit.SECONDS.toNanos(second);
            snapshotter.extendFor(matchIndex);
        }

        // Then
        assertEquals(releasable, snapshotter.releasableIndex(), why);
    }
}
