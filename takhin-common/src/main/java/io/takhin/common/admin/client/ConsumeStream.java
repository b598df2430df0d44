package io.takhin.common.admin.client;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.record.Expirations;
import java.time.Duration;
import java.util.Optional;

/** A stream of records from topics. Read by one thread. */
public interface ConsumeStream extends AutoCloseable {

    /** The partitions with their pinned offsets. */
    ConsumeMessage.Opened opened();

    /**
     * Waits for the next batches, which are valid until the next call; empty once all pinned ends are reached.
     *
     * @throws io.takhin.common.error.TakhinException with DEADLINE if none arrived in time (reading can continue), or
     *     with the failure of the stream
     */
    Optional<Frame.Batches> next(Duration timeout);

    /**
     * The offsets of a range that the node still has to search. Whenever they change, {@link #next} returns a frame of
     * that range without batches. Without a search, this is the range as it was opened.
     */
    default ConsumeMessage.Range remaining(int range) {
        return opened().ranges().get(range);
    }

    /**
     * In a stream for a backup, the tombstones and transaction markers that had expired in the partition's log when the
     * last frame was read from it. Each read of a log begins with a frame without batches.
     */
    default Expirations expirations() {
        return Expirations.NONE;
    }

    /**
     * The offsets that were deleted before the stream reached them, if the last frame reports such a gap. That frame
     * has no batches.
     */
    default Optional<ConsumeMessage.Deleted> deleted() {
        return Optional.empty();
    }

    @Override
    void close();
}
