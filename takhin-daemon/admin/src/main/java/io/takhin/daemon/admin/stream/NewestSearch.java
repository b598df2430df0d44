package io.takhin.daemon.admin.stream;

import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the newest N matches of some partitions: of the last N of each partition, the N with the newest timestamps.
 * Used by one thread.
 *
 * <p>A log can only be read forwards, so the search reads a window of offsets at the end of each partition, and in each
 * further round a larger window before that. Windows count offsets and not records, since transactions and compaction
 * leave gaps. A partition is finished at its start, after N matches, or when the time index says that all records
 * before its window are older than the N newest matches so far. The last rule never changes the result. It is the
 * reason why a key that is in one partition does not need a search of all others to their start.
 *
 * <p>Only the positions of matches are kept. After each round, those that have become one of the N newest are read
 * again and sent, so that a client can show something long before the search ends.
 */
final class NewestSearch {

    private static final int GROWTH = 4;

    /** Windows stop growing at about this size, so that all partitions advance and results are sent regularly. */
    private static final long WINDOW_BYTES = 4 << 20;

    /** Windows always grow to this many offsets, which few batches exceed. */
    private static final long BATCH_OFFSETS = 1000;

    private static final Comparator<Match> OLDEST_FIRST = Comparator.comparingLong(Match::timestampMs)
            .thenComparingLong(Match::offset)
            .thenComparingInt(match -> match.cursor().partition.partition())
            .thenComparing(match -> match.cursor().topic);

    private static final Duration LOOK_UP_TIMEOUT = Duration.ofSeconds(30);

    /** Reads batches for a stream. */
    @FunctionalInterface
    interface Source {
        /** Reads at a cursor that is not done, and waits if this node has not applied those records yet. */
        PartitionReader.Batches read(Cursor cursor) throws IOException, InterruptedException;
    }

    private record Match(Cursor cursor, long offset, long timestampMs, int round) {}

    /** The offsets of a partition that are still to be searched. */
    private static final class Rest {
        final Cursor cursor;
        long start;
        long end;
        long window;
        int matches;

        Rest(Cursor cursor, long window) {
            this.cursor = cursor;
            this.start = cursor.position();
            this.end = cursor.endExclusive;
            this.window = window;
        }
    }

    private final int count;
    private final Source source;
    private final Matches matches;
    private final Offsets offsets;
    private final PriorityQueue<Match> newest = new PriorityQueue<>(OLDEST_FIRST);
    private int round;

    NewestSearch(int count, Source source, Matches matches, Offsets offsets) {
        this.count = count;
        this.source = source;
        this.matches = matches;
        this.offsets = offsets;
    }

    /** Searches between the position and the end of each cursor. */
    void run(List<Cursor> cursors) throws IOException, InterruptedException {
        // Each transaction marker follows at least one record, so this is enough for partitions that are written
        // evenly.
        long window = Math.ceilDiv(2L * count, Math.max(1, cursors.size()));
        var open = cursors.stream()
                .map(cursor -> new Rest(cursor, window))
                .collect(Collectors.toCollection(ArrayList::new));
        open.removeIf(rest -> rest.start >= rest.end);
        for (; !open.isEmpty(); round++) {
            for (var rest : open) {
                searchWindow(rest);
            }
            sendNew();
            skipOlder(open.stream().filter(rest -> rest.start < rest.end).toList());
            for (var rest : open) {
                matches.remaining(rest.cursor, rest.start, rest.end);
            }
            open.removeIf(rest -> rest.start >= rest.end);
        }
    }

    private void searchWindow(Rest rest) throws IOException, InterruptedException {
        long start = Math.max(rest.start, rest.end - rest.window);
        var window = rest.cursor.between(start, rest.end);
        var last = new ArrayDeque<Match>();
        long bytes = 0;
        while (!window.done()) {
            var read = source.read(window);
            bytes += read.visible().remaining();
            matches.find(window, read.visible(), record -> {
                last.add(new Match(rest.cursor, record.offset(), record.timestamp(), round));
                if (rest.matches + last.size() > count) {
                    last.remove();
                }
            });
            window.advance(read.next());
        }
        for (var match : last) {
            newest.add(match);
            if (newest.size() > count) {
                newest.remove();
            }
        }
        rest.matches += last.size();
        // A single batch can be larger than the limit, and must not be read once for each small window.
        if (bytes < WINDOW_BYTES || rest.window < BATCH_OFFSETS) {
            rest.window = Math.min(rest.window, Long.MAX_VALUE / GROWTH) * GROWTH;
        }
        rest.end = rest.matches == count ? rest.start : start;
    }

    /** Sends the newest matches that this round has found. */
    private void sendNew() throws IOException, InterruptedException {
        var byCursor = new LinkedHashMap<Cursor, TreeSet<Long>>();
        for (var match : newest) {
            if (match.round() == round) {
                byCursor.computeIfAbsent(match.cursor(), _ -> new TreeSet<>()).add(match.offset());
            }
        }
        for (var entry : byCursor.entrySet()) {
            var wanted = entry.getValue();
            var cursor = entry.getKey().between(wanted.first(), wanted.last() + 1);
            while (!cursor.done()) {
                var read = source.read(cursor);
                matches.send(cursor, read.visible(), wanted::contains);
                cursor.advance(Objects.requireNonNullElse(wanted.ceiling(read.next()), cursor.endExclusive));
            }
        }
    }

    /**
     * Moves the start of each partition's search forward, past records that are older than all the newest matches so
     * far.
     */
    private void skipOlder(List<Rest> open) {
        // Records without a timestamp are not in the time index.
        if (newest.size() < count || newest.element().timestampMs() <= 0) {
            return;
        }
        var starts = offsets.resolve(
                open.stream().map(rest -> rest.cursor.partition).toList(),
                open.stream()
                        .map(rest -> new Offsets.Range(rest.start, rest.end))
                        .toList(),
                new OffsetSpec(OffsetSpec.Kind.TIME, newest.element().timestampMs()),
                Call.within(LOOK_UP_TIMEOUT));
        for (int i = 0; i < open.size(); i++) {
            open.get(i).start = starts.get(i);
        }
    }
}
