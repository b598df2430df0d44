package io.takhin.common.backup;

import io.takhin.common.backup.BackupKeys.History;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.store.StoredObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Selects the records that a partition had at a time, T. Knows no store: its caller passes the parts of
 * {@link #objects} one after the other to {@link #take}. Used by one thread.
 *
 * <p>Parts that were read before T are taken whole. In the part that was read after T, the time of a batch is the
 * largest timestamp so far, as long as that is possible: a record was committed between the part's times.
 *
 * <p>A partition whose first history began after T was new then, or had no records yet. The copy at its beginning is
 * cut by the timestamps alone. So is the copy of the next history, which continues a history that ended before T.
 */
public final class PartitionCut {

    private final History history;
    private final long timeMs;
    private final NavigableMap<StoredRange, StoredObject> objects;

    /** The history whose copy is cut by timestamps if it began after the time. */
    private History copy;

    /** The objects of that copy that continue {@link #objects}. */
    private final List<StoredObject> following = new ArrayList<>();

    /** The highest first offset that the names of the objects show. Objects with earlier records may be deleted. */
    private final long shownStart;

    /** The first offset that must be there; the largest number if that is unknown. */
    private final long first;

    private final List<Gap> gaps = new ArrayList<>();
    private long start;
    private long end = -1;
    private boolean ended;

    private PartitionCut(History history, NavigableMap<StoredRange, StoredObject> stored, long timeMs) {
        this.history = history;
        this.copy = history;
        this.timeMs = timeMs;
        var before = stored.keySet().stream()
                .filter(range -> range.toMs() <= timeMs)
                .mapToLong(StoredRange::start)
                .max();
        this.shownStart = before.orElse(0);
        this.start = shownStart;
        this.first = before.orElse(Long.MAX_VALUE);
        this.objects = new TreeMap<>(StoredRange.ORDER);
        stored.forEach((range, object) -> {
            if (isBefore(timed(range)) && range.end() > shownStart) {
                objects.put(range, object);
            }
        });
    }

    /**
     * Missing records.
     *
     * @param from the offset of the first one
     * @param to the offset after the last one
     */
    public record Gap(long from, long to) {}

    /** The state of a partition at a time, in ms since the epoch; empty if it had no records. */
    public static Optional<PartitionCut> at(PartitionObjects stored, long timeMs) {
        var histories = stored.histories();
        if (histories.isEmpty()) {
            return Optional.empty();
        }
        var before = histories.descendingMap().entrySet().stream()
                .filter(history -> history.getKey().beganMs() <= timeMs)
                .toList();
        var chosen = before.stream()
                .filter(history -> isComplete(history.getKey(), history.getValue()))
                .findFirst()
                // The first copy was interrupted: there is nothing better.
                .or(() -> before.stream().findFirst())
                .orElseGet(histories::firstEntry);
        var cut = new PartitionCut(chosen.getKey(), chosen.getValue(), timeMs);
        if (chosen.getValue().keySet().stream().allMatch(range -> range.toMs() <= timeMs)) {
            long end = chosen.getValue().keySet().stream()
                    .mapToLong(StoredRange::end)
                    .max()
                    .orElseThrow();
            histories.entrySet().stream()
                    .filter(next -> next.getKey().beganMs() > timeMs && isComplete(next.getKey(), next.getValue()))
                    .findFirst()
                    .filter(next -> next.getValue().firstKey().base() <= end)
                    .ifPresent(next -> cut.continueWith(next.getKey(), next.getValue(), end));
        }
        return Optional.of(cut);
    }

    /** Adds the records of a later copy from an offset on. */
    private void continueWith(History next, NavigableMap<StoredRange, StoredObject> stored, long from) {
        copy = next;
        stored.forEach((range, object) -> {
            if (from < next.copied() && range.base() < next.copied() && range.end() > from) {
                following.add(object);
            }
        });
    }

    /** Whether all records of the copy are there. */
    private static boolean isComplete(History history, NavigableMap<StoredRange, StoredObject> objects) {
        long end = objects.firstKey().base();
        for (var range : objects.keySet()) {
            if (end >= history.copied() || range.base() > end) {
                break;
            }
            end = Math.max(end, range.end());
        }
        return end >= history.copied();
    }

    /** The objects to read, in order. */
    public List<StoredObject> objects() {
        return Stream.concat(objects.values().stream(), following.stream()).toList();
    }

    /** The history with these objects. */
    Map.Entry<History, NavigableMap<StoredRange, StoredObject>> needed() {
        return Map.entry(history, objects);
    }

    /** Whether records between those taken so far and a part are missing. */
    public boolean isGapBefore(StoredRange range) {
        return !ended && range.base() > next() && isBefore(timed(range));
    }

    private long next() {
        return end < 0 ? first : Math.max(end, shownStart);
    }

    /** The batches of the next part that belong to the partition at the time: all, some or none. */
    public ByteBuffer take(RecordObject.Part part) {
        var range = timed(part.range());
        var batches = part.batches();
        if (ended || !isBefore(range)) {
            return batches.slice(batches.position(), 0);
        }
        if (isGapBefore(part.range())) {
            gaps.add(new Gap(next(), range.base()));
        }
        boolean whole = range.toMs() <= timeMs;
        if (end < 0) {
            start = Math.max(start, range.base());
        }
        if (whole) {
            start = Math.max(start, range.start());
        }
        long newestMs = range.fromMs();
        int from = batches.limit();
        int at = batches.position();
        while (at < batches.limit()) {
            long timestamp = batches.getLong(at + BatchFormat.MAX_TIMESTAMP);
            if (timestamp <= range.toMs()) {
                newestMs = Math.max(newestMs, timestamp);
            }
            if (!whole && newestMs > timeMs) {
                ended = true;
                break;
            }
            long base = batches.getLong(at);
            if (base >= end) {
                from = Math.min(from, at);
                end = base + batches.getInt(at + BatchFormat.LAST_OFFSET_DELTA) + 1;
            }
            at += (int) BatchFormat.sizeAt(batches, at);
        }
        if (!ended) {
            end = Math.max(end, range.end());
        }
        return batches.slice(Math.min(from, at), at - Math.min(from, at));
    }

    /** The partition's first offset, once all parts were taken. */
    public long start() {
        return start;
    }

    /** The offset after the last record, once all parts were taken. */
    public long end() {
        return Math.max(start, end);
    }

    /** Missing records among those taken so far. */
    public List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    /** Whether a range can have records from before the time. */
    private boolean isBefore(StoredRange range) {
        return range.toMs() <= timeMs || range.fromMs() < timeMs;
    }

    /** A range whose times are those of its records, also if they were copied later. */
    private StoredRange timed(StoredRange range) {
        return copy.beganMs() > timeMs && range.fromMs() >= copy.beganMs() && range.base() < copy.copied()
                ? new StoredRange(range.start(), range.base(), range.end(), 0, range.toMs())
                : range;
    }
}
