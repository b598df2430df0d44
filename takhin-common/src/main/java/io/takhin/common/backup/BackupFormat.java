package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/** The version of the format of backups, which every marker and manifest has. */
public final class BackupFormat {

    /** The only format that this build reads. Raise it with every incompatible change. */
    public static final int VERSION = 4;

    private BackupFormat() {}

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
