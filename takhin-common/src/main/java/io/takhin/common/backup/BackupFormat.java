package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Optional;

/** The version of the format of backups, which every marker and manifest has. */
public final class BackupFormat {

    /** The only format that this build reads. Raise it with every incompatible change. */
    public static final int VERSION = 3;

    /** Format 1 has no markers. It is recognised by these subdirectories of a cluster's directory. */
    private static final List<String> DIRECTORIES_OF_FORMAT_1 = List.of("metadata", "nodes");

    private BackupFormat() {}

    /**
     * Checks that no cluster has a backup of an earlier format in a store. Writers must call this before they store
     * anything. Newer formats are accepted, because clusters that share a store are not upgraded at the same time.
     *
     * @throws TakhinException with BAD_DATA if there is such a backup
     */
    public static void refuseEarlier(ObjectStore store) throws IOException {
        for (var name : store.directories("")) {
            try {
                require(Math.min(version(store, name), VERSION), name);
            } catch (AccessDeniedException | DamagedObjectException e) {
                // Neither the data of other users nor a damaged marker may prevent a backup.
            }
        }
    }

    /** The format of a directory of the store; {@link #VERSION} if it is not recognised as a backup. */
    private static int version(ObjectStore store, String name) throws IOException {
        var copy = FullCopy.parse(name);
        if (copy.isEmpty()) {
            return store.directories(name + "/").containsAll(DIRECTORIES_OF_FORMAT_1) ? 1 : VERSION;
        }
        var writer = Reports.list(store, copy.get()).writers().stream().findFirst();
        return writer.isEmpty() ? VERSION : new BackupStore(store, copy.get(), Optional.empty()).version(writer.get());
    }

    /** Refuses any other version, which was found in the directory {@code name} of a store. */
    static void require(int version, String name) {
        if (version != VERSION) {
            throw TakhinException.of(
                    ErrorCode.BAD_DATA,
                    "backup " + name + " was written by " + (version > VERSION ? "a newer" : "an earlier")
                            + " build of takhin (format " + version + ", expected " + VERSION
                            + "): use that build, or another location");
        }
    }
}
