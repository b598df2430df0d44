package io.takhin.common.admin.stream;

import io.takhin.common.error.AdminError;
import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

/** Messages of the server on a produce stream. */
public sealed interface ProduceMessage {

    @Doc("The stream is open.")
    record Opened(
            @Doc("The topic's id.") String topicId,
            @Doc("The number of partitions.") int partitions,

            @Doc("The producer id for the batches (KIP-98).")
            long producerId,

            @Doc("The producer epoch for the batches.") int producerEpoch,
            @Doc("Maximum size of a batch, in bytes.") int batchBytesMax,

            @Doc("The age, by a record's own timestamp, at which retention deletes it, in ms; absent if there is none.")
            @Nullable
            Long retentionMs)
            implements ProduceMessage {}

    /** A frame of batches was written with the requested durability. */
    @Doc("A frame of batches was written.")
    record Acked(
            @Doc("The id of the frame.") long ticket,
            @Doc("The partition.") int partition,
            @Doc("The offset of its first record.") long baseOffset)
            implements ProduceMessage {}

    @Doc("A frame of batches was refused, or its outcome is unknown.")
    record Failed(
            @Doc("The id of the frame; -1 if the whole stream failed.")
            long ticket,

            @Doc("The error; applied distinguishes refused frames from unknown outcomes.")
            AdminError error)
            implements ProduceMessage {}

    @Doc("The topic has got more partitions.")
    record Grown(@Doc("The number of partitions.") int partitions) implements ProduceMessage {}

    @Doc("A heartbeat, sent every few seconds when idle.")
    record Alive() implements ProduceMessage {}
}
