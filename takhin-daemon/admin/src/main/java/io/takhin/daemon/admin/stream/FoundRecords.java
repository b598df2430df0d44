package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.record.RecordRead.Item;
import io.takhin.common.admin.record.RecordRead.Unreadable;
import io.takhin.common.config.Limit;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.search.RecordMatcher;
import io.takhin.daemon.port.log.DecompressionLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the records of one reply. Limits their number and size, and the bytes and the time that are spent on
 * searching for them. Used by one thread.
 */
final class FoundRecords {

    @Limit(of = "Bytes that a request record.read searches, decompressed", value = "the next request continues there")
    private static final int SEARCHED_BYTES_MAX = 64 << 20;

    @Limit(of = "Characters of a reply of record.read", value = "the next request continues there")
    private static final int TEXT_MAX = 1 << 20;

    /** After this time a search replies with its progress. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(3);

    final List<Item> records = new ArrayList<>();
    final List<Unreadable> unreadable = new ArrayList<>();

    private final int maxRecords;
    private final RecordMatcher matcher;
    private final Contents contents;
    private final DecompressionLimit decompression;
    private final BytePool memory;
    private final long endNs = System.nanoTime() + SEARCH_TIME.toNanos();
    private long searchedBytes;
    private long text;

    /**
     * Creates an empty list.
     *
     * @param memory accounts for decompressed batches
     */
    FoundRecords(
            int maxRecords,
            RecordMatcher matcher,
            Contents contents,
            DecompressionLimit decompression,
            BytePool memory) {
        this.maxRecords = maxRecords;
        this.matcher = matcher;
        this.contents = contents;
        this.decompression = decompression;
        this.memory = memory;
    }

    /** How many more records can be added; 0 once any limit is reached. */
    int free() {
        boolean late = !matcher.matchesAll() && searchedBytes > 0 && System.nanoTime() - endNs > 0;
        return text < TEXT_MAX && searchedBytes < SEARCHED_BYTES_MAX && !late ? maxRecords - records.size() : 0;
    }

    /** Adds up to {@code max} of the wanted records in these batches, and advances the cursor after the last one. */
    void add(Cursor cursor, PartitionReader.Batches read, int max) throws IOException, InterruptedException {
        var batches = read.visible();
        int end = records.size() + max;
        while (batches.hasRemaining() && free() > 0) {
            try (var batch = new BatchRecords(batches, decompression, memory)) {
                if (!addBatch(cursor, batch, end)) {
                    return;
                }
            }
        }
        if (!batches.hasRemaining()) {
            cursor.advance(read.next());
        }
    }

    /** Returns false if there was not enough room for the batch. */
    private boolean addBatch(Cursor cursor, BatchRecords batch, int end) throws IOException, InterruptedException {
        try {
            batch.select(cursor::awaits, matcher);
            searchedBytes += batch.sizeBytes();
            for (var record : batch.selected()) {
                if (records.size() == end || text >= TEXT_MAX) {
                    cursor.advance(record.offset());
                    return false;
                }
                var item = contents.item(cursor.partition.partition(), record);
                text += Contents.length(item);
                records.add(item);
            }
        } catch (TakhinException e) {
            var skipped = cursor.unreadable(batch, e);
            unreadable.add(skipped);
            text += Contents.ITEM_TEXT + skipped.problem().length();
        }
        cursor.advance(batch.endOffset());
        return true;
    }
}
