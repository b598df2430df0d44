package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The log of one partition: batches of Kafka's format 2 in segments. Only one thread may append at a time; any thread
 * may read. An {@link IOException} names the file and the offset; after one, the log must not be appended to.
 */
public interface PartitionLog {

    PartitionId id();

    /** Advances the high watermark, which limits reads. It never decreases. */
    void advanceHighWatermark(long offset) throws IOException;

    /**
     * Reads batches; rejected with OFFSET_OUT_OF_RANGE if the offset is not between start offset and high watermark.
     * Never returns a batch that fails its checksum.
     */
    Outcome<ReadResult> read(ReadRequest request) throws IOException;

    /**
     * The result of {@link #read} if that has no file to read, because there are no records or they have just been
     * verified. Otherwise empty. Does not wait for a disk.
     */
    Optional<Outcome<ReadResult>> readAtOnce(ReadRequest request);

    /** Looks up an offset before the high watermark. */
    OffsetAt offsetAt(OffsetQuery query) throws IOException;

    /** Syncs everything before the end offset to disk. */
    void flush() throws IOException;

    /** The producers with open or recent transactions, in no particular order. */
    List<ActiveProducer> producers() throws IOException;

    /** The first offset. */
    long startOffset();

    /** The offset after the last record. */
    long endOffset();

    /** The offset after the last committed record. */
    long highWatermark();

    /**
     * Whether a read at an offset probably needs no disk, because any records after it were just written. Does not
     * block.
     */
    default boolean isAtTail(long offset) {
        return offset >= highWatermark();
    }

    /** The last stable offset, which limits read-committed readers. */
    long lastStableOffset();

    /** Total size of the segments, in bytes. */
    long sizeBytes();
}
