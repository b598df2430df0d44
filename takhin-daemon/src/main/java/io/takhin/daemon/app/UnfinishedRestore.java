package io.takhin.daemon.app;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.RecordJson;
import io.takhin.common.snapshot.SnapshotHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marks a directory with an incomplete restore by {@code restore.json}, so that the restore can be continued.
 * {@code node.json} marks a complete one.
 *
 * @param version version of the file, 1
 * @param clusterId the cluster that the snapshot was taken from
 * @param createdAtMs time of the snapshot, in ms since the epoch
 */
record UnfinishedRestore(int version, String clusterId, long createdAtMs) {

    private static final int VERSION = 1;
    private static final String FILE = "restore.json";

    /** Whether a directory has an incomplete restore. */
    static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(FILE)) && !Files.exists(directory.resolve("node.json"));
    }

    /**
     * Marks an empty directory. If it is already marked, checks that it is for the same snapshot and deletes all files
     * of the interrupted run except the logs.
     *
     * @throws TakhinException with REFUSED if another snapshot was being restored
     */
    static void begin(Path directory, SnapshotHeader header) throws IOException {
        var wanted = new UnfinishedRestore(VERSION, header.clusterId(), header.createdAtMs());
        if (!isIn(directory)) {
            DurableFiles.replace(directory.resolve(FILE), RecordJson.toBytes(wanted));
            return;
        }
        var found = RecordJson.read(
                Files.readAllBytes(directory.resolve(FILE)), UnfinishedRestore.class, RecordJson.Unknown.IGNORE);
        if (!found.equals(wanted)) {
            throw TakhinException.of(ErrorCode.REFUSED, directory + " has an unfinished restore of another snapshot")
                    .withHint("restore that snapshot, or delete the directory");
        }
        DurableFiles.deleteTree(directory.resolve("checkpoint"));
        RaftVolume.clear(directory);
    }

    /** Removes the mark from a complete directory. */
    static void end(Path directory) throws IOException {
        DurableFiles.delete(directory.resolve(FILE));
    }
}
