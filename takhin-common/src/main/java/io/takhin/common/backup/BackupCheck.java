package io.takhin.common.backup;

import io.takhin.common.backup.BackupKeys.History;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Reads a backup and verifies all checksums, and that no records are missing. One topic after the other, so that memory
 * is bounded. Used by one thread.
 */
public final class BackupCheck {

    /** The problems that are listed; all are counted. */
    private static final int LISTED_MAX = 1000;

    /** The cluster may join and delete objects meanwhile. */
    private static final int LISTS_MAX = 5;

    private final BackupStore store;
    private final Optional<Long> timeMs;
    private final LongConsumer progress;
    private final List<Problem> listed = new ArrayList<>();
    private long problems;
    private long objects;
    private long bytes;

    private BackupCheck(BackupStore store, Optional<Long> timeMs, LongConsumer progress) {
        this.store = store;
        this.timeMs = timeMs;
        this.progress = progress;
    }

    @Doc("A problem in a backup.")
    public record Problem(
            @Doc("The key of the object, or what its partition's objects have in common.")
            String key,

            @Doc("What is wrong.") String message) {}

    /**
     * The result.
     *
     * @param objects number of objects that were read
     * @param bytes their size
     * @param listed the first problems
     */
    public record Result(long objects, long bytes, long problems, List<Problem> listed) {}

    /**
     * Reads everything, or what a restore needs.
     *
     * @param timeMs the time of the restore, in ms since the epoch; empty to read everything
     * @param progress called after each object with the number of bytes read so far
     * @throws TakhinException with USAGE if the backup is encrypted and there is no key
     */
    public static Result run(BackupStore store, Optional<Long> timeMs, LongConsumer progress) throws IOException {
        var check = new BackupCheck(store, timeMs, progress);
        check.metadata();
        for (var topic : store.topics()) {
            check.topic(topic);
        }
        return new Result(check.objects, check.bytes, check.problems, List.copyOf(check.listed));
    }

    private void metadata() throws IOException {
        for (long time : timeMs.isPresent() ? List.of(timeMs.get()) : store.metadataTimes()) {
            try {
                store.metadata(time);
                objects++;
            } catch (TakhinException e) {
                add(BackupKeys.metadata(store.clusterId(), time), e);
            }
        }
    }

    private void topic(TopicId topic) throws IOException {
        var seen = new HashSet<String>();
        boolean changed = true;
        for (int lists = 1; changed; lists++) {
            boolean last = lists == LISTS_MAX;
            var wanted = new ArrayList<ObjectReads.Wanted>();
            var gaps = new ArrayList<Problem>();
            store.partitions(Optional.of(topic), (id, stored) -> {
                for (var object : needed(id, stored, gaps)) {
                    if (seen.add(object.key())) {
                        wanted.add(new ObjectReads.Wanted(0, id, object));
                    }
                }
            });
            changed = read(wanted, last) || (!gaps.isEmpty() && !last);
            if (!changed) {
                gaps.forEach(this::add);
            }
        }
    }

    /** Reads objects; returns whether some were deleted since they were listed. */
    private boolean read(List<ObjectReads.Wanted> wanted, boolean last) throws IOException {
        boolean deleted = false;
        try (var reads = new ObjectReads(store, wanted.iterator())) {
            for (var read = reads.next(); read.isPresent(); read = reads.next()) {
                var object = read.get().wanted().object();
                try {
                    read.get().parts();
                    objects++;
                    bytes += object.bytes();
                    progress.accept(bytes);
                } catch (NoSuchFileException e) {
                    deleted = true;
                    if (last) {
                        add(new Problem(object.key(), "missing object"));
                    }
                } catch (TakhinException e) {
                    add(object.key(), e);
                }
            }
        }
        return deleted && !last;
    }

    private List<StoredObject> needed(PartitionId id, PartitionObjects stored, List<Problem> gaps) {
        var needed = new ArrayList<StoredObject>();
        var histories = timeMs.isPresent()
                ? PartitionCut.at(stored, timeMs.get()).map(PartitionCut::needed).stream()
                        .toList()
                : List.copyOf(stored.histories().entrySet());
        for (var history : histories) {
            needed.addAll(history.getValue().values());
            var gap = gap(history.getValue());
            if (!gap.isEmpty()) {
                gaps.add(new Problem(prefix(id, history.getKey()), gap));
            }
        }
        return needed;
    }

    private String prefix(PartitionId id, History history) {
        return BackupKeys.records(store.clusterId(), id) + history.name();
    }

    /** Names missing records that the partition had at the end; empty if there are none. */
    private static String gap(NavigableMap<StoredRange, StoredObject> objects) {
        long start =
                objects.keySet().stream().mapToLong(StoredRange::start).max().orElse(0);
        long end = start;
        for (var range : objects.keySet()) {
            if (range.base() > end) {
                return "records " + end + " to " + (range.base() - 1) + " are missing";
            }
            end = Math.max(end, range.end());
        }
        return "";
    }

    private void add(String key, TakhinException e) {
        if (e.error().code() != ErrorCode.BAD_DATA) {
            throw e;
        }
        add(new Problem(key, e.error().message()));
    }

    private void add(Problem problem) {
        problems++;
        if (listed.size() < LISTED_MAX) {
            listed.add(problem);
        }
    }
}
