package io.takhin.daemon.storage;

import io.takhin.daemon.port.log.ReplicaStore;

/** Compaction on demand, for the tests of other packages. */
public final class Compactions {
    private Compactions() {}

    /** Compacts the logs of a {@link DiskLogStore} that are due. */
    public static void run(ReplicaStore store) {
        ((DiskLogStore) store).maintenance().compact();
    }
}
