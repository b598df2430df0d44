package io.takhin.raft.snapshot;

import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the newest snapshots of one group. Not thread-safe. */
public interface SnapshotStore {

    /** The newest valid snapshot; damaged ones are logged and skipped. */
    Optional<Snapshot> newest() throws IOException;

    /** Writes a snapshot, which survives a power loss on return. */
    void write(Snapshot snapshot) throws IOException;

    /**
     * Rewrites the missing or damaged copies of a snapshot, and returns a file that was damaged, if any. Durable on
     * return.
     */
    default Optional<Path> repair(Snapshot snapshot) throws IOException {
        return Optional.empty();
    }

    /** When the snapshot at an entry was written, in ms since the epoch. */
    long writtenMs(LogPosition at) throws IOException;
}
