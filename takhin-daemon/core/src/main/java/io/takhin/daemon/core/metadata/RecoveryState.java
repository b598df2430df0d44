package io.takhin.daemon.core.metadata;

/**
 * What the metadata remembers about recoveries and restores. {@link MetadataIndex} and {@link DeletionPause} interpret
 * the values.
 *
 * @param epoch the number of the last recovery epoch that has begun in the log; 0 if the metadata was never recovered
 * @param restoredRange the {@link MetadataIndex#range} that the backed-up cluster had reached; 0 if this cluster was
 *     not restored from a backup
 * @param deletionsPaused whether a recovery of the metadata has yet to be acknowledged
 * @param copiesKept whether a recovery of a data group has yet to be acknowledged
 */
public record RecoveryState(int epoch, int restoredRange, boolean deletionsPaused, boolean copiesKept) {

    /** The state of a cluster that was never recovered or restored. */
    public static final RecoveryState NONE = new RecoveryState(0, 0, false, false);

    RecoveryState inEpoch(int number) {
        return new RecoveryState(number, restoredRange, deletionsPaused, copiesKept);
    }

    RecoveryState restoredIn(int range) {
        return new RecoveryState(epoch, range, deletionsPaused, copiesKept);
    }

    RecoveryState pausingDeletions() {
        return new RecoveryState(epoch, restoredRange, true, copiesKept);
    }

    RecoveryState keepingCopies() {
        return new RecoveryState(epoch, restoredRange, deletionsPaused, true);
    }

    RecoveryState acknowledged() {
        return new RecoveryState(epoch, restoredRange, false, false);
    }
}
