package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the batches of partitions that are visible at an isolation level. Used by one thread. */
final class PartitionReader implements AutoCloseable {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Partitions partitions;
    private final RecordBatches records;
    private final Isolation isolation;
    private final int readBytes;
    private final ReadBuffer buffer;
    private boolean holdsExpirations;

    /**
     * Creates a reader.
     *
     * @param readBytes how much to read at once; larger batches are read whole
     * @param pool accounts for its memory
     */
    PartitionReader(Partitions partitions, RecordBatches records, Isolation isolation, int readBytes, BytePool pool) {
        this.partitions = partitions;
        this.records = records;
        this.isolation = isolation;
        this.readBytes = readBytes;
        this.buffer = new ReadBuffer(pool, readBytes);
    }

    /**
     * The result of a read.
     *
     * @param visible the batches, possibly none; valid until the next read
     * @param next the offset after them
     * @param expirations the expirations of the log; null if the log was not read
     */
    record Batches(ByteBuffer visible, long next, @Nullable Expirations expirations) {}

    /**
     * Makes all further reads delay the expiry of tombstones and transaction markers, as a backup needs. See
     * {@link ReadRequest#holdsExpirations}.
     */
    void holdExpirations() {
        holdsExpirations = true;
    }

    /**
     * Reads a partition once at the cursor's position; empty if there is nothing to read now. Advances the cursor only
     * over deleted records.
     */
    Optional<Batches> read(Cursor cursor) throws IOException, InterruptedException {
        var status = status(cursor);
        cursor.requireNotRecovered(partitions.metadata());
        // The records may have been deleted meanwhile: retention doesn't wait for consumers.
        if (cursor.position() < status.startOffset()) {
            long start = Call.value(partitions.checkStart(cursor.partition, status), Applied.NO)
                    .startOffset();
            cursor.advance(Math.min(start, cursor.endExclusive));
        }
        if (cursor.done() || cursor.position() >= Offsets.end(status, isolation)) {
            return Optional.empty();
        }
        var request = new ReadRequest(cursor.position(), readBytes, true, isolation, holdsExpirations);
        var outcome = Call.within(READ_TIMEOUT).outcome(records.read(cursor.partition, request));
        if (outcome instanceof Outcome.Rejected<ReadResult>(Rejection(var reason, var message, var _))
                && reason == Rejection.Reason.OFFSET_OUT_OF_RANGE) {
            // Deleted after the status was read. The next read gets a new status.
            return Optional.of(new Batches(NOTHING, cursor.position(), null));
        }
        return visible(cursor, Call.value(outcome, Applied.NO));
    }

    /** Called before a wait for further records. Earlier results must no longer be used. */
    void pause() throws InterruptedException {
        buffer.shrink();
    }

    /** The end offset of a cursor's partition at the isolation level, as known to this node. */
    long end(Cursor cursor) {
        return Offsets.end(status(cursor), isolation);
    }

    private PartitionStatus status(Cursor cursor) {
        var outcome = Call.within(READ_TIMEOUT).outcome(partitions.fetchStatus(cursor.partition));
        if (outcome instanceof Outcome.Rejected<PartitionStatus>(Rejection(var reason, var _, var _))
                && (reason == Rejection.Reason.UNKNOWN_TOPIC || reason == Rejection.Reason.UNKNOWN_PARTITION)) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, cursor.name + " was deleted");
        }
        return Call.value(outcome, Applied.NO);
    }

    private Optional<Batches> visible(Cursor cursor, ReadResult result) throws IOException, InterruptedException {
        cursor.requireNotRecovered(partitions.metadata());
        int size = result.records().sizeBytes();
        if (size == 0) {
            return Optional.empty();
        }
        if (size > Frame.BATCHES_BYTES_MAX) {
            throw TakhinException.of(
                    ErrorCode.INTERNAL, "a batch of " + size + " bytes exceeds the maximum size of a frame");
        }
        var batches = buffer.of(size);
        result.records().read(batches, 0);
        batches.flip();
        long next = new BatchScan(isolation, result.aborted()).keep(batches, cursor.position(), cursor.endExclusive);
        if (next == cursor.position()) {
            throw TakhinException.of(
                    ErrorCode.INTERNAL, cursor.name + ": no complete batch at offset " + cursor.position());
        }
        return Optional.of(new Batches(batches, next, result.expirations()));
    }

    @Override
    public void close() {
        buffer.close();
    }
}
