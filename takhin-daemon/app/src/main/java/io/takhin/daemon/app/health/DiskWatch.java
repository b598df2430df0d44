package io.takhin.daemon.app.health;

import io.takhin.daemon.file.NodeVolumes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Watches the file systems of a node for a shortage of space. Reads them when asked, at most once a second.
 * Thread-safe.
 */
public final class DiskWatch {

    private final Path data;
    private final long reserveBytes;

    // Guarded by this object.
    private final Map<Path, DiskOutlook> outlooks = new HashMap<>();
    private List<String> warnings = List.of();
    private long dueNanos = System.nanoTime();

    /** Watches a data directory, and its logs if they are elsewhere. */
    public DiskWatch(Path data, long reserveBytes) {
        this.data = data;
        this.reserveBytes = reserveBytes;
    }

    /** A sentence for each disk that is full, or will be soon. */
    public synchronized List<String> warnings() {
        long nanos = System.nanoTime();
        if (nanos - dueNanos >= 0) {
            dueNanos = nanos + TimeUnit.SECONDS.toNanos(1);
            warnings = read(nanos);
        }
        return warnings;
    }

    private List<String> read(long nanos) {
        var found = new ArrayList<String>();
        var sizes = new HashSet<Long>();
        for (var directory : List.of(data, NodeVolumes.logs(data), NodeVolumes.raft(data))) {
            long totalBytes = directory.toFile().getTotalSpace();
            if (totalBytes > 0) {
                outlooks.computeIfAbsent(directory, _ -> new DiskOutlook(reserveBytes))
                        .warning(nanos, directory.toFile().getUsableSpace(), totalBytes)
                        // Directories on one file system get one warning.
                        .filter(_ -> sizes.add(totalBytes))
                        .ifPresent(text -> found.add("the disk of " + directory + " " + text));
            }
        }
        return List.copyOf(found);
    }
}
