package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request between the backups of two nodes. The names of the types and their components are the wire format. */
sealed interface BackupRequest {

    /**
     * Asks the leader of some data groups for one step of a {@link ConsistentCut}. The reply is
     * {@link ConsistentCut.Offsets}.
     */
    record ReadOffsets(ConsistentCut.Part part, List<Integer> groups, long holdMs) implements BackupRequest {}

    /** Requests that the leader of a partition store its next records. The reply is {@link Upload.Result}. */
    record Store(FullCopy copy, Upload upload) implements BackupRequest {}

    /**
     * Requests that a node refuse client appends for {@code ms} to a topic that is about to be deleted, so that the
     * topic's last restore point has all acknowledged records. The reply is {@link Paused}, once the appends in flight
     * have ended.
     *
     * @param topic null for all topics, before the cluster loses its majority
     */
    record Pause(@Nullable TopicId topic, long ms) implements BackupRequest {}

    /**
     * Queries the metadata leader about the restore points. The reply is {@link Progress}.
     *
     * @param ends whether the reply should have the end offsets of the newest restore point
     * @param retentionMs the sender's {@code backup.retention}
     */
    record ReadProgress(boolean ends, long retentionMs) implements BackupRequest {}

    /**
     * Requests from the metadata leader a restore point with records that are about to become unavailable. The reply is
     * {@link Flushed}.
     *
     * @param reason for the manifest, such as "before deleting topic orders"
     * @param topic the topic of the records; null for all topics
     * @param partition the partition of the records; -1 for all
     * @param before the offset after the last record; -1 for the end
     * @param deletesTopic whether the topic itself is deleted
     * @param waitMs for how long the sender waits
     */
    record Flush(String reason, @Nullable TopicId topic, int partition, long before, boolean deletesTopic, long waitMs)
            implements BackupRequest {

        /** A request for a restore point with all records of all topics. */
        static Flush ofAllTopics(String reason, long waitMs) {
            return new Flush(reason, null, -1, -1, false, waitMs);
        }

        /** Returns a copy of this request with another {@code waitMs}. */
        Flush within(long ms) {
            return new Flush(reason, topic, partition, before, deletesTopic, ms);
        }
    }

    /**
     * The state of the backup on the metadata leader.
     *
     * @param copy the full copy that the leader writes; null before it has begun
     * @param retentionMs the leader's {@code backup.retention}
     */
    record Progress(BackupProgress progress, @Nullable FullCopy copy, List<End> ends, long retentionMs) {}

    /** The stable end offset of a partition in the newest restore point. */
    record End(PartitionId partition, long offset) {}

    /**
     * The outcome of a {@link Flush}.
     *
     * @param problem why no restore point has the records; null on success
     */
    record Flushed(@Nullable String problem) {}

    /** The reply to a {@link Pause}. */
    record Paused() {}
}
