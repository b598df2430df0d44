package io.takhin.daemon.storage.log;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.storage.segment.Segment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The first offset of each leader epoch of a log (KIP-101). Immutable.
 *
 * @param entries in ascending order of both epoch and offset
 */
public record LeaderEpochs(List<Entry> entries) {

    static final LeaderEpochs NONE = new LeaderEpochs(List.of());

    /**
     * This many of the newest epochs are kept even without records, because consumers may still ask for their end
     * offsets.
     */
    private static final int RECENT = 256;

    /** An epoch and its first offset. */
    public record Entry(int epoch, long startOffset) {}

    /** The newest epoch; -1 if there is none. */
    int latest() {
        return entries.isEmpty() ? -1 : entries.getLast().epoch;
    }

    /** The epoch that wrote an offset; -1 before the first one. */
    public int at(long offset) {
        for (var entry : entries.reversed()) {
            if (entry.startOffset <= offset) {
                return entry.epoch;
            }
        }
        return -1;
    }

    /**
     * The epochs after appending the batch at index 0 of a buffer. As in Kafka, the batch's epoch replaces entries that
     * contradict it.
     */
    public LeaderEpochs plus(ByteBuffer batch) {
        int epoch = batch.getInt(BatchFormat.LEADER_EPOCH);
        if (epoch == latest() || epoch < 0) {
            return this;
        }
        var next = new Entry(epoch, batch.getLong(0));
        var earlier = entries.stream().filter(entry -> entry.epoch < epoch && entry.startOffset < next.startOffset);
        return new LeaderEpochs(Stream.concat(earlier, Stream.of(next)).toList());
    }

    /** The epochs of the log from an offset on. */
    LeaderEpochs from(long offset) {
        var later = entries.stream().filter(entry -> entry.startOffset > offset);
        return at(offset) < 0
                ? this
                : new LeaderEpochs(Stream.concat(Stream.of(new Entry(at(offset), offset)), later)
                        .toList());
    }

    /** The epochs of the log before an offset. */
    public LeaderEpochs before(long offset) {
        return new LeaderEpochs(
                entries.stream().filter(entry -> entry.startOffset < offset).toList());
    }

    /**
     * Drops the old epochs that lie within a compacted segment and have no batch left in it. Their offsets then belong
     * to the preceding epoch, as on a replica that has copied the segment.
     *
     * @param left the epochs of the segment's batches
     */
    LeaderEpochs compacted(Segment segment, Set<Integer> left) {
        return new LeaderEpochs(IntStream.range(0, entries.size())
                .filter(n -> n >= entries.size() - RECENT
                        || n == 0
                        || entries.get(n).startOffset < segment.baseOffset()
                        || entries.get(n + 1).startOffset > segment.endOffset()
                        || left.contains(entries.get(n).epoch))
                .mapToObj(entries::get)
                .toList());
    }

    /** See {@link OffsetQuery.EndOfEpoch}. */
    public OffsetAt endOf(int epoch, long highWatermark) {
        if (epoch < 0 || epoch > latest()) {
            return OffsetAt.NONE;
        }
        int found = epoch;
        for (var entry : entries) {
            if (entry.epoch > epoch) {
                return new OffsetAt(Math.min(entry.startOffset, highWatermark), -1, found);
            }
            found = entry.epoch;
        }
        return new OffsetAt(highWatermark, -1, epoch);
    }
}
