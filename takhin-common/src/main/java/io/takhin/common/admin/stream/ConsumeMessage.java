package io.takhin.common.admin.stream;

import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.error.AdminError;
import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages of the server on a consume stream, besides the batches. */
public sealed interface ConsumeMessage {

    @Doc("The partitions of the stream. Frames of batches refer to them by their index in this list.")
    record Opened(
            @Doc("Each partition with its pinned offsets.") List<Range> ranges,

            @Doc("The transactions that were open at the start, and that stop or delay a range with an end.")
            List<OpenTransaction> openTransactions)
            implements ConsumeMessage {

        /** Ranges that no transaction holds up. */
        public Opened(List<Range> ranges) {
            this(ranges, List.of());
        }
    }

    @Doc("The oldest open transaction of a partition.")
    record OpenTransaction(
            @Doc("The index in the list of ranges.") int range,

            @Doc("Its first offset, which is the last stable offset.")
            long offset) {}

    @Doc("The progress of a search in one partition. The matches outside these offsets have been sent.")
    record Remaining(
            @Doc("The index in the list of ranges.") int range,

            @Doc("The first offset that is still to be searched.")
            long start,

            @Doc("The end of those offsets, exclusive; absent while following.") @Nullable
            Long end)
            implements ConsumeMessage {}

    @Doc("A record that a search with asText has found.")
    record Found(
            @Doc("The index in the list of ranges.") int range,
            @Doc("The record.") RecordRead.Item record) implements ConsumeMessage {}

    @Doc("A batch that a search with asText has skipped. Other searches fail instead.")
    record Skipped(
            @Doc("The index in the list of ranges.") int range,
            @Doc("The batch.") RecordRead.Unreadable batch) implements ConsumeMessage {}

    @Doc("Precedes each read for a backup: the tombstones and transaction markers that its log no longer has.")
    record Expired(
            @Doc("The index in the list of ranges.") int range,
            @Doc("None is missing from this offset on.") long endOffset,

            @Doc("Equal for two reads only if the same ones are missing.")
            long hash)
            implements ConsumeMessage {}

    @Doc("Offsets that were deleted before the stream reached them. Not sent for a backup or the newest records.")
    record Deleted(
            @Doc("The index in the list of ranges.") int range,
            @Doc("The first offset.") long start,

            @Doc("The offset at which the stream continues.")
            long end)
            implements ConsumeMessage {}

    @Doc("The end of every partition has been reached.")
    record Ended() implements ConsumeMessage {}

    @Doc("The stream has failed.")
    record Failed(@Doc("Why.") AdminError error) implements ConsumeMessage {}

    @Doc("A heartbeat, sent every few seconds when idle.")
    record Alive() implements ConsumeMessage {}

    /**
     * The offsets to read from one partition. The first batch may start before {@code start} and the last one end after
     * {@code end}: the reader drops records outside.
     */
    @Doc("The offsets to read from one partition.")
    record Range(
            @Doc("The topic.") String topic,
            @Doc("The partition's number.") int partition,
            @Doc("The first offset.") long start,

            @Doc("The end offset, exclusive; absent to follow.") @Nullable
            Long end,

            @Doc("The leader epoch of the partition's last recovery; absent if it had none. A stream that is continued"
                    + " with it, or with 0 for none, fails if there was another one.")
            @Nullable
            Integer recoveryEpoch,

            @Doc("The id of the topic. A stream that is continued with it fails if the topic was created again.")
            @Nullable
            String topicId) {

        /** A range in the partition's current log, not tied to a topic id or a recovery. */
        public Range(String topic, int partition, long start, @Nullable Long end) {
            this(topic, partition, start, end, null, null);
        }
    }
}
