package io.takhin.common.admin.stream;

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

        @Doc("Where to continue a stream that was lost, instead of partitions, from and to.") @Nullable
        List<ConsumeMessage.Range> ranges) {

    /** A new stream. */
    public ConsumeRequest(
            List<String> topics,
            List<Integer> partitions,
            OffsetSpec from,
            @Nullable OffsetSpec to,
            boolean readCommitted,
            boolean waitTopic) {
        this(topics, partitions, from, to, readCommitted, waitTopic, null);
    }

    /** The request that continues a stream with these ranges. */
    public ConsumeRequest at(List<ConsumeMessage.Range> next) {
        return new ConsumeRequest(topics, partitions, from, to, readCommitted, waitTopic, next);
    }
}
