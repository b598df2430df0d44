package io.takhin.cli.record.consume;

import io.takhin.common.admin.stream.ConsumeMessage.Range;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.model.OffsetSpec;
import java.util.List;
import java.util.Optional;

/**
 * The ranges of offsets that one stream reads. With {@code --tail}, a range may have fewer records than offsets because
 * of transaction markers and compaction, so further passes read earlier ranges until there are enough records.
 *
 * @param offsets number of offsets that it reads of each partition, 0 without {@code --tail}
 * @param missing number of records to find in each partition, 0 without {@code --tail}
 */
record Pass(ConsumeRequest request, long offsets, long missing) {

    /**
     * The first pass reads this many offsets for each wanted record. Each transaction marker follows at least one
     * record, so most topics need only one pass.
     */
    private static final int FIRST_FACTOR = 2;

    private static final int GROWTH = 4;

    /** Reads a request and nothing else. */
    static Pass only(ConsumeRequest request) {
        return new Pass(request, 0, 0);
    }

    /** Reads the last records of each partition of a request. */
    static Pass tail(ConsumeRequest request, int count) {
        long offsets = (long) FIRST_FACTOR * count;
        var from = new OffsetSpec(OffsetSpec.Kind.BEFORE_END, offsets);
        return new Pass(between(request, request.topics(), request.partitions(), from, OffsetSpec.END), offsets, count);
    }

    /**
     * The pass over the offsets before this one, if a partition needs it.
     *
     * @param range the offsets that were read, with an end
     * @param found number of records in them
     */
    Optional<Pass> before(Range range, long found) {
        long start = range.start();
        if (found >= missing || start == 0 || range.end() == null || start > range.end() - offsets) {
            return Optional.empty(); // there are enough, or the partition starts here
        }
        long more = offsets * GROWTH;
        var from = new OffsetSpec(OffsetSpec.Kind.OFFSET, Math.max(0, start - more));
        var to = new OffsetSpec(OffsetSpec.Kind.OFFSET, start);
        var earlier = between(request, List.of(range.topic()), List.of(range.partition()), from, to);
        return Optional.of(new Pass(earlier, more, missing - found));
    }

    private static ConsumeRequest between(
            ConsumeRequest request, List<String> topics, List<Integer> partitions, OffsetSpec from, OffsetSpec to) {
        return new ConsumeRequest(topics, partitions, from, to, request.readCommitted(), request.waitTopic());
    }
}
