package io.takhin.common.backup;

import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What {@code takhin backup verify} has left in a {@link FullCopy} for the cluster, which it may not be able to reach:
 * the time of a successful rehearsal, and the keys of damaged objects.
 *
 * @param writers the ids of all writers with a marker
 * @param rehearsedMs the time of the last successful rehearsal, in ms since the epoch; 0 if there was none
 * @param damageReports the keys of reports about damaged objects
 * @param outdated the keys of reports about earlier rehearsals
 */
public record Reports(Set<String> writers, long rehearsedMs, List<String> damageReports, List<String> outdated) {

    private static final String REHEARSED = "rehearsed-";
    private static final String DAMAGED = "damaged-objects";

    /** Lists the markers and reports of a copy, with one request. */
    public static Reports list(ObjectStore store, FullCopy copy) throws IOException {
        var names = new TreeSet<String>();
        store.list(
                copy.control(),
                object -> names.add(object.key().substring(copy.control().length())));
        var rehearsals = names.stream()
                .filter(name -> name.matches(REHEARSED + "\\d{13}"))
                .toList();
        return new Reports(
                names.stream().filter(WriterMarker::isId).collect(Collectors.toSet()),
                rehearsals.isEmpty() ? 0 : Long.parseLong(rehearsals.getLast().substring(REHEARSED.length())),
                names.stream()
                        .filter(name -> name.startsWith(DAMAGED))
                        .map(name -> copy.control() + name)
                        .toList(),
                rehearsals.stream()
                        .limit(Math.max(0, rehearsals.size() - 1))
                        .map(name -> copy.control() + name)
                        .toList());
    }

    /** Records a successful rehearsal, at a time in ms since the epoch. */
    public static void putRehearsal(BackupStore store, long nowMs) throws IOException {
        store.put(
                store.copy().control() + REHEARSED + String.format(Locale.ROOT, "%013d", nowMs),
                ByteBuffer.allocate(0),
                store.secret());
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
        try {
            store.store().get(store.copy().control() + DAMAGED);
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
                // The next run of the command reports the objects again.
            }
        }
        return keys;
    }
}
