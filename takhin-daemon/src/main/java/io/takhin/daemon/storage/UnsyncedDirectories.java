package io.takhin.daemon.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Directories with new files whose names may not be on disk yet. Thread-safe. */
final class UnsyncedDirectories {

    private final Set<Path> directories = ConcurrentHashMap.newKeySet();

    private final LogFlusher flusher;

    /** Whether a sync is in progress, for which other callers have to wait. */
    private volatile boolean syncing;

    UnsyncedDirectories(LogFlusher flusher) {
        this.flusher = flusher;
    }

    void add(Path directory) {
        directories.add(directory);
    }

    /**
     * Syncs all directories that were added before the call, also by other threads. After a failure they stay unsynced.
     */
    void sync() throws IOException {
        if (!directories.isEmpty() || syncing) {
            syncAll();
        }
    }

    private synchronized void syncAll() throws IOException {
        syncing = true;
        var taken = List.copyOf(directories);
        taken.forEach(directories::remove);
        try {
            flusher.syncDirectories(taken);
        } catch (IOException e) {
            directories.addAll(taken);
            throw e;
        } finally {
            syncing = false;
        }
    }
}
