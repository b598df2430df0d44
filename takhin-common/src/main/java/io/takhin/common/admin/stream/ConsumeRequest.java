package io.takhin.common.admin.stream;

import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.config.Limit;
import io.takhin.common.json.Doc;
import io.takhin.common.model.OffsetSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The records to read.")
public record ConsumeRequest(
        @Doc("The topics.") List<String> topics,

        @Doc("Only these partitions of each topic; empty for all.")
        List<Integer> partitions,

        @Doc("Start offset in each partition: start, end, N, -N or @TIME.")
        OffsetSpec from,

        @Doc("End offset, exclusive: end, N or @TIME, pinned when the stream starts; absent to follow.") @Nullable
        OffsetSpec to,

        @Doc("Whether to omit records of open and aborted transactions.")
        boolean readCommitted,

        @Doc("Whether to wait for topics that do not exist yet.")
        boolean waitTopic,

        @Doc("Where to continue a stream that was lost, instead of partitions, from and to."
                + " A stream without partitions and an end fails with a retryable conflict when a topic"
                + " grows; it is continued with the new partitions after these.")
        @Nullable
        List<ConsumeMessage.Range> ranges,

        @Doc("Lets the node select the records; absent to get the batches as they are stored.") @Nullable
        Search search,

        @Doc("Whether the stream is part of a backup: it reports expired tombstones and markers, and no more expire"
                + " for a minute after each read. Needs alter on the cluster.")
        @Nullable
        Boolean backup) {

    @Doc("The records that the node selects. It sends them in uncompressed batches of their own.")
    public record Search(
            @Doc("Only records that match; absent for all.") @Nullable
            RecordFilter filter,

            @Doc("If not 0, up to 100000: of the last so many matching records of each partition, only so many with the"
                    + " newest timestamps. Needs an end. Records are sent as they are found, and can be superseded by"
                    + " later ones: the client keeps the so many that are last by timestamp, offset, partition and"
                    + " topic.")
            int newest,

            @Doc("Whether to send messages with the records as text instead of batches.")
            boolean asText) {

        /** The maximum of {@link #newest}. */
        @Limit(of = "Newest records of one search", value = "refused as invalid")
        public static final int NEWEST_MAX = 100_000;
    }

    /** A request for a new stream, as opposed to one that resumes another. */
    public ConsumeRequest(
            List<String> topics,
            List<Integer> partitions,
            OffsetSpec from,
            @Nullable OffsetSpec to,
            boolean readCommitted,
            boolean waitTopic) {
        this(topics, partitions, from, to, readCommitted, waitTopic, null, null, null);
    }

    /** The request that continues a stream with these ranges. */
    public ConsumeRequest at(List<ConsumeMessage.Range> next) {
        return new ConsumeRequest(topics, partitions, from, to, readCommitted, waitTopic, next, search, backup);
    }

    /** The same request for the records that a search selects. */
    public ConsumeRequest with(Search wanted) {
        return new ConsumeRequest(topics, partitions, from, to, readCommitted, waitTopic, ranges, wanted, backup);
    }

    /** The same request as part of a backup. */
    public ConsumeRequest forBackup() {
        return new ConsumeRequest(topics, partitions, from, to, readCommitted, waitTopic, ranges, search, true);
    }
}
