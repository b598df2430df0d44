package io.takhin.common.backup.write;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.model.PartitionId;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.Set;

/** The cluster that a {@link BackupWriter} copies. Thread-safe; methods block, and have a deadline. */
public interface ClusterSource {

    /**
     * Makes a cut. It has every record that was acknowledged before the call, unless it names problems.
     *
     * @throws IOException if the metadata can't be read
     */
    Cut cut() throws IOException;

    /**
     * Reads records from a log and stores them, usually by {@link Upload#store}.
     *
     * @throws IOException if the store fails. A log that can't be read is part of the result
     */
    Upload.Result upload(BackupStore store, Upload upload) throws IOException;

    /**
     * The partitions whose logs may have been replaced since a cut, so that a read may have returned other records at
     * the same offsets.
     */
    Set<PartitionId> replacedSince(Cut cut) throws IOException;

    /**
     * The offset at which a log resumed after the recovery that began this leader epoch; empty if this source can't
     * determine it.
     */
    default OptionalLong continuedAt(PartitionId partition, int leaderEpoch) throws IOException {
        return OptionalLong.empty();
    }
}
