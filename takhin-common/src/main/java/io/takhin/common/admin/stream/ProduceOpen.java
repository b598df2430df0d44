package io.takhin.common.admin.stream;

import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

@Doc("The first frame of a produce stream.")
public record ProduceOpen(
        @Doc("The topic's name.") String topic,

        @Doc("Whether to acknowledge only after the flush policy or the quorum is satisfied (acks=all).")
        boolean durable,

        @Doc("The producer id of an earlier stream, to resume it after a lost connection.") @Nullable
        Long producerId,

        @Doc("The topic's id from restore.begin, to write batches that keep their offsets. Each frame then begins"
                + " with the partition's present end and its start offset, 8 bytes each, and 9 zeros.")
        @Nullable
        String restoredTopicId) {

    /** Opens a stream of new records, as opposed to restored ones. */
    public ProduceOpen(String topic, boolean durable, @Nullable Long producerId) {
        this(topic, durable, producerId, null);
    }
}
