package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.search.RecordMatcher;
import io.takhin.daemon.port.log.DecompressionLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.apache.kafka.common.record.internal.Record;

/** Finds the matching records in the batches of a consume stream, and sends them. Used by one thread. */
final class Matches {

    private final RecordMatcher matcher;
    private final Optional<Contents> contents;
    private final DecompressionLimit decompression;
    private final BytePool memory;
    private final ConsumeOutput out;

    /**
     * Creates the matches of one stream.
     *
     * @param contents converts the records to text; empty to send batches
     * @param memory accounts for decompressed batches
     */
    Matches(
            RecordMatcher matcher,
            Optional<Contents> contents,
            DecompressionLimit decompression,
            BytePool memory,
            ConsumeOutput out) {
        this.matcher = matcher;
        this.contents = contents;
        this.decompression = decompression;
        this.memory = memory;
        this.out = out;
    }

    /** Passes the matching records in the batches at a cursor to {@code found}, without sending them. */
    void find(Cursor cursor, ByteBuffer batches, Consumer<Record> found) throws IOException, InterruptedException {
        while (batches.hasRemaining()) {
            try (var batch = new BatchRecords(batches, decompression, memory)) {
                if (select(cursor, batch, cursor::awaits)) {
                    batch.selected().forEach(found);
                }
            }
        }
    }

    /** Sends the matching records in the batches at a cursor, if {@code wanted} accepts their offsets. */
    void send(Cursor cursor, ByteBuffer batches, LongPredicate wanted) throws IOException, InterruptedException {
        while (batches.hasRemaining()) {
            try (var batch = new BatchRecords(batches, decompression, memory)) {
                if (select(cursor, batch, wanted.and(cursor::awaits))) {
                    send(cursor, batch);
                }
            }
        }
    }

    private void send(Cursor cursor, BatchRecords batch) throws IOException, InterruptedException {
        if (contents.isPresent()) {
            for (var record : batch.selected()) {
                out.send(new ConsumeMessage.Found(
                        cursor.index, contents.get().item(cursor.partition.partition(), record)));
            }
            return;
        }
        var parts = batch.compacted();
        if (!parts.isEmpty()) {
            out.batch(cursor.index, parts);
        }
    }

    /** Selects the matching records of a batch. Returns false if the batch is unreadable and is skipped. */
    private boolean select(Cursor cursor, BatchRecords batch, LongPredicate wanted)
            throws IOException, InterruptedException {
        out.keepAlive();
        try {
            batch.select(wanted, matcher);
            return true;
        } catch (TakhinException e) {
            var unreadable = cursor.unreadable(batch, e);
            if (contents.isEmpty()) {
                throw TakhinException.of(
                                ErrorCode.BAD_DATA,
                                cursor.name + ": can't search the batch at offset " + unreadable.offset() + ": "
                                        + unreadable.problem(),
                                e)
                        .withHint("read it without a search and without --tail, or continue after it with: -p "
                                + unreadable.partition() + " --from " + batch.endOffset());
            }
            out.send(new ConsumeMessage.Skipped(cursor.index, unreadable));
            return false;
        }
    }

    /** Sends the range of offsets that remains to be searched in a partition. */
    void remaining(Cursor cursor, long start, long end) throws IOException {
        out.send(new ConsumeMessage.Remaining(
                cursor.index, Math.min(start, end), end == Long.MAX_VALUE ? null : (Long) end));
    }
}
