package io.takhin.daemon.app.restore;

import io.takhin.common.backup.BackupInput;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.app.directory.LogsVolume;
import io.takhin.daemon.app.directory.RaftVolume;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.port.IdSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Marks a directory with an incomplete restore by {@code restore.json}, so that the restore can be continued.
 * {@code node.json} marks a complete one.
 *
 * @param manifest the key of the manifest that is restored
 * @param timeMs its time, in ms since the epoch
 * @param skipsDamage whether records may have been left out
 * @param clusterId the id of the new cluster, which the manifests of its logs name
 */
public record UnfinishedRestore(@Nullable String manifest, long timeMs, boolean skipsDamage, String clusterId) {

    private static final String FILE = "restore.json";

    /** Whether a directory has an incomplete restore. */
    static boolean isIn(Path directory) {
        return file(directory).exists() && !NodeIdentity.isIn(directory);
    }

    /**
     * Marks an empty directory. If it is already marked, checks that it is for the same restore point and deletes all
     * files of the interrupted run except the logs. Logs that may lack records are deleted too, because this run would
     * not notice that. Returns the id of the new cluster.
     *
     * @throws TakhinException with REFUSED if another restore point was being restored
     */
    static String begin(Path directory, BackupInput input) throws IOException {
        var cluster = new IdSource().draw().toString();
        var key = input.point().key();
        if (isIn(directory)) {
            var found = read(directory);
            if (!key.key().equals(found.manifest)) {
                throw TakhinException.of(
                                ErrorCode.REFUSED, directory + " has an unfinished restore of another restore point")
                        .withHint("continue it with --to " + Instant.ofEpochMilli(found.timeMs)
                                + ", or delete the directory");
            }
            cluster = found.clusterId;
            DurableFiles.deleteTree(directory.resolve("snapshots"));
            RaftVolume.clear(directory);
            if (found.skipsDamage) {
                LogsVolume.deleteEntry(directory.resolve("logs"));
            }
        }
        var mark = new UnfinishedRestore(key.key(), key.timeMs(), input.skipsDamage(), cluster);
        file(directory).write(mark);
        return cluster;
    }

    /**
     * Keeps a node from starting on the directory of an incomplete restore, which it would take for a new cluster's.
     *
     * @throws TakhinException with REFUSED if the directory has an incomplete restore
     */
    public static void requireNone(Path directory) {
        if (isIn(directory)) {
            throw TakhinException.of(ErrorCode.REFUSED, directory + " has an unfinished restore")
                    .withHint("run takhin backup restore again, which continues it, or delete the directory");
        }
    }

    /** Removes the mark from a complete directory. */
    static void end(Path directory) throws IOException {
        file(directory).delete();
    }

    private static UnfinishedRestore read(Path directory) throws IOException {
        try {
            return file(directory).read().orElseThrow();
        } catch (DamagedFileException e) {
            throw TakhinException.of(
                            ErrorCode.REFUSED, "the unfinished restore can't be continued: " + e.getMessage(), e)
                    .withHint("run takhin backup restore with an empty directory");
        }
    }

    static StateFile<UnfinishedRestore> file(Path directory) {
        return new StateFile<>(directory.resolve(FILE), UnfinishedRestore.class);
    }
}
