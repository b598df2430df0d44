package io.takhin.common.backup;

import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The control objects of a {@link FullCopy}: the markers of its writers, and messages to the cluster from processes
 * that may not be able to reach it directly. {@code takhin backup verify} reports successful rehearsals and damaged
 * objects, and a new writer marks its predecessor as superseded.
 *
 * @param writers the ids of all writers with a marker
 * @param rehearsalsMs the times of successful rehearsals in ascending order, in ms since the epoch
 * @param damageReports the keys of reports about damaged objects
 */
public record Reports(Set<String> writers, List<Long> rehearsalsMs, List<String> damageReports) {

    /** No control objects. */
    public static final Reports NONE = new Reports(Set.of(), List.of(), List.of());

    private static final String REHEARSED = "rehearsed-";
    private static final String DAMAGED = "damaged-objects";
    private static final String SUPERSEDED = "superseded-";

    /** A rehearsal that is further in the future was run with a wrong clock, and would silence the alert. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

    /** Lists the markers and reports of a copy, with one request. */
    public static Reports list(ObjectStore store, FullCopy copy) throws IOException {
        var names = new TreeSet<String>();
        store.list(
                copy.control(),
                object -> names.add(object.key().substring(copy.control().length())));
        return new Reports(
                names.stream().filter(WriterMarker::isId).collect(Collectors.toSet()),
                names.stream()
                        .filter(name -> name.matches(REHEARSED + "\\d{13}"))
                        .map(name -> Long.valueOf(name.substring(REHEARSED.length())))
                        .toList(),
                names.contains(DAMAGED) ? List.of(copy.control() + DAMAGED) : List.of());
    }

    /** The time of the last rehearsal that is not in the future, in ms since the epoch; 0 if there was none. */
    public long rehearsedMs(long nowMs) {
        return rehearsalsMs.reversed().stream()
                .filter(ms -> ms <= nowMs + CLOCK_SKEW_MAX.toMillis())
                .findFirst()
                .orElse(0L);
    }

    /**
     * The keys of the reports that a check of the store has handled: the damage reports, and all rehearsals except the
     * one that {@code rehearsedMs} returns.
     */
    public List<String> handled(FullCopy copy, long nowMs) {
        var rehearsals =
                rehearsalsMs.stream().filter(ms -> ms != rehearsedMs(nowMs)).map(ms -> rehearsal(copy, ms));
        return Stream.concat(damageReports.stream(), rehearsals).toList();
    }

    /** A copy without the damage reports. */
    public Reports withoutDamage() {
        return new Reports(writers, rehearsalsMs, List.of());
    }

    private static String rehearsal(FullCopy copy, long ms) {
        return copy.control() + REHEARSED + String.format(Locale.ROOT, "%013d", ms);
    }

    /** Notifies a writer of a full copy, in case it is still running, that it has a descendant. */
    public static void putSuperseded(ObjectStore store, FullCopy copy, String writer) throws IOException {
        new BackupStore(store, copy, Optional.empty())
                .put(supersededKey(copy, writer), ByteBuffer.allocate(0), Optional.empty());
    }

    /** The key of the object that marks a writer as superseded. */
    public static String supersededKey(FullCopy copy, String writer) {
        return copy.control() + SUPERSEDED + writer;
    }

    /** Whether a writer has a descendant. This reads one object. */
    public static boolean isSuperseded(BackupStore store, String writer) throws IOException {
        return exists(store, supersededKey(store.copy(), writer));
    }

    /** Records a successful rehearsal, at a time in ms since the epoch. */
    public static void putRehearsal(BackupStore store, long nowMs) throws IOException {
        store.put(rehearsal(store.copy(), nowMs), ByteBuffer.allocate(0), store.secret());
    }

    /** Asks the cluster to read these objects back, and to store them again. */
    public static void putDamage(BackupStore store, List<String> keys) throws IOException {
        store.put(
                store.copy().control() + DAMAGED,
                StandardCharsets.US_ASCII.encode(String.join("\n", keys)),
                store.secret());
    }

    /** Whether there is a report of damage. This reads one object, which costs much less than a listing. */
    public static boolean hasDamage(BackupStore store) throws IOException {
        return exists(store, store.copy().control() + DAMAGED);
    }

    private static boolean exists(BackupStore store, String key) throws IOException {
        try {
            store.store().get(key);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** The keys of the objects that the reports name. Reports that are damaged themselves are ignored. */
    public Set<String> damagedKeys(BackupStore store) throws IOException {
        var keys = new HashSet<String>();
        for (var report : damageReports) {
            try {
                StandardCharsets.US_ASCII
                        .decode(store.get(report, store.secret()))
                        .toString()
                        .lines()
                        .forEach(keys::add);
            } catch (DamagedObjectException e) {
                // The next run of takhin backup verify reports the objects again.
            }
        }
        return keys;
    }
}
