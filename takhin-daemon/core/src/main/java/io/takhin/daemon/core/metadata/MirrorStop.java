package io.takhin.daemon.core.metadata;

import io.takhin.common.json.RecordShape;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;

/**
 * A mirrored partition that is no longer copied, because the copy would differ from the source. This is stored, since
 * the source may not show the cause any more when another leader looks.
 *
 * @param message what was observed, one line for the user
 */
public record MirrorStop(TopicId topic, int partition, Cause cause, String message) {

    /** Why a partition was stopped. */
    public enum Cause {
        /** The source has deleted records before they were copied. */
        OVERTAKEN,
        /** The source has lost records that were copied, for instance in an unclean election. */
        TRUNCATED,
        /** The topic was deleted and created again at the source. */
        RECREATED,
        /** Compaction at the source may have removed tombstones or transaction markers before they were copied. */
        TOMBSTONES_MISSED,
        /** The source has a batch that can't be stored. Resuming the mirror retries it. */
        INVALID_BATCH
    }

    /** The partition. */
    public PartitionId id() {
        return new PartitionId(topic, partition);
    }

    /** The cause and the message. */
    public String text() {
        return RecordShape.enumName(cause) + ": " + message;
    }
}
