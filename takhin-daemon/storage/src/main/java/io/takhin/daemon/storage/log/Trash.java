package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.daemon.retry.Retries;
import io.takhin.daemon.storage.log.TrashName.Kind;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files and directories that are being deleted: {@code .trash} beside the topics' directories. Moving one there frees
 * its name at once, while responses that are being sent can still read it. The caller decides how an entry is kept, and
 * its {@link TrashName} records that; {@link #deleteDue} deletes it when its time is over and no recovery may need it.
 * Thread-safe.
 */
public final class Trash {

    private static final Logger LOG = LoggerFactory.getLogger(Trash.class);
    private static final String LAST_COPY = "they may be the last copy";
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    /** An entry that is not deleted before a time on the monotonic clock. */
    private record Entry(Kind kind, @Nullable PartitionId partition, long dueNanos) {}

    private final Path directory;
    private final Time time;
    private final Retries<Path> retries;
    private final AtomicLong count = new AtomicLong();
    private final Map<Path, Entry> entries = new ConcurrentHashMap<>();

    /** For each truncated file, the latest entry that holds its removed end. */
    private final Map<Path, Path> ends = new ConcurrentHashMap<>();

    private volatile RemovalRule rule = _ -> RecoveryNeed.MAY_BE_LAST_COPY;

    /** The trash of the logs in a directory. */
    public Trash(Path logs, Time time) {
        this.directory = logs.resolve(".trash");
        this.time = time;
        this.retries = new Retries<>(entry -> "delete or rename " + entry, time::nanoseconds);
    }

    /** Takes over the entries that the previous process has left. */
    public void open() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.deleteIfExists(directory);
            Files.createDirectory(directory);
        }
        try (var found = Files.newDirectoryStream(directory)) {
            for (var entry : found) {
                long ageMs = time.milliseconds()
                        - Files.getLastModifiedTime(entry, LinkOption.NOFOLLOW_LINKS)
                                .toMillis();
                schedule(
                        entry, TrashName.parse(entry).kind() == Kind.STRAY ? Math.clamp(DAY_MS - ageMs, 0, DAY_MS) : 0);
            }
        }
    }

    /** Replaces the removal rule. Until a rule is set, all records may be the last copy. */
    public void follow(RemovalRule next) {
        rule = next;
    }

    /** Whether a recovery may need the records that are removed from a partition now. */
    public RecoveryNeed need(PartitionId partition) {
        return rule.of(partition);
    }

    /** Deletes a file or directory if it exists, and returns its path until the delay is over. Does not sync. */
    public Path take(Path victim, long delayMs) throws IOException {
        var target = free(TrashName.of(Kind.DELETED, victim));
        try {
            schedule(Files.move(victim, target, StandardCopyOption.ATOMIC_MOVE), delayMs);
        } catch (IOException e) {
            // A full disk may have no room for the new name.
            DurableFiles.deleteTree(victim);
        }
        return target;
    }

    /**
     * Like {@link #take} for the directory of a log whose partition may continue. Durable on return.
     *
     * @throws IOException if it can't be moved and is not spare; it stays in place then
     */
    Path takeLog(PartitionId partition, Path log, RecoveryNeed need, long delayMs) throws IOException {
        var target = free(TrashName.of(partition, log, need));
        try {
            Files.createDirectories(directory);
            // The monitor keeps the directory of the topic from being deleted before it is synced.
            synchronized (this) {
                Files.move(log, target, StandardCopyOption.ATOMIC_MOVE);
                // A power loss must not bring the log back after some of its files were deleted.
                DurableFiles.syncParent(log);
            }
        } catch (IOException e) {
            if (need != RecoveryNeed.SPARE) {
                throw e;
            }
            return take(log, delayMs);
        }
        added(log, target, delayMs, LAST_COPY);
        return target;
    }

    /** Removes a file or directory that an operator may still want, and keeps it for a day. Does not sync. */
    public void keep(Path victim, String reason) throws IOException {
        Files.createDirectories(directory);
        added(
                victim,
                Files.move(victim, free(TrashName.of(Kind.STRAY, victim)), StandardCopyOption.ATOMIC_MOVE),
                0,
                reason);
    }

    /** Removes a directory with records of no topic, which becomes one of the {@link #orphans}. Does not sync. */
    public void keepOrphan(Path victim) throws IOException {
        schedule(Files.move(victim, free(TrashName.of(Kind.ORPHAN, victim)), StandardCopyOption.ATOMIC_MOVE), 0);
    }

    /** The entries that stay until {@link #beginDay} is called for them. */
    public Stream<Path> orphans() {
        return entries.entrySet().stream()
                .filter(entry -> entry.getValue().kind == Kind.ORPHAN)
                .map(Map.Entry::getKey);
    }

    /** Turns an entry into one that stays for a day from now. */
    public void beginDay(Path entry, String reason) throws IOException {
        added(
                entry,
                Files.move(
                        entry,
                        free(new TrashName(Kind.STRAY, TrashName.parse(entry).label()))),
                0,
                reason);
        entries.remove(entry);
    }

    /** Like {@link #keep}, but the file stays in place until the caller removes it. */
    public void keepCopy(Path file, String reason) throws IOException {
        var target = free(TrashName.of(Kind.STRAY, file));
        copy(file, 0, target, target);
        added(file, target, 0, reason);
    }

    /**
     * Keeps a copy of a segment from a position on, before the caller truncates it there. If one of the last two copies
     * of that file is a prefix of the other, only the longer one stays: a failing repair removes the same batches in
     * each attempt.
     */
    void keepEnd(PartitionId partition, Path file, long position, RecoveryNeed need) throws IOException {
        var name = Objects.requireNonNull(file.getFileName());
        var entry = free(TrashName.of(partition, Objects.requireNonNull(file.getParent()), need));
        copy(file, position, entry, entry.resolve(name));
        added(file, entry, 0, LAST_COPY);
        var earlier = ends.put(file, entry);
        if (earlier == null || !TrashName.parse(earlier).equals(TrashName.parse(entry))) {
            return;
        }
        try {
            long same = Files.mismatch(earlier.resolve(name), entry.resolve(name));
            if (same < 0 || same == Files.size(earlier.resolve(name))) {
                delete(earlier);
            } else if (same == Files.size(entry.resolve(name))) {
                ends.put(file, earlier);
                delete(entry);
            }
        } catch (NoSuchFileException e) {
            LOG.atDebug().setCause(e).log("A copy has expired while it was compared");
        }
    }

    /** Copies the end of a file to {@code target}, which is {@code entry} or lies in it. A failure leaves no entry. */
    private static void copy(Path file, long position, Path entry, Path target) throws IOException {
        try {
            Files.createDirectories(Objects.requireNonNull(target.getParent()));
            if (position > 0 || !link(file, target)) {
                try (var in = Files.newInputStream(file)) {
                    in.skipNBytes(position);
                    Files.copy(in, target);
                }
                DurableFiles.syncFile(target);
            }
        } catch (IOException e) {
            DurableFiles.deleteTree(entry);
            throw e;
        }
    }

    private static boolean link(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
            return true;
        } catch (FileSystemException e) {
            return false;
        }
    }

    private Path free(TrashName name) {
        return Stream.generate(() -> directory.resolve(name.numbered(count.incrementAndGet())))
                .filter(path -> !entries.containsKey(path) && !Files.exists(path))
                .findFirst()
                .orElseThrow();
    }

    private void added(Path victim, Path entry, long delayMs, String reason) {
        if (TrashName.parse(entry).kind() != Kind.STRAY) {
            schedule(entry, delayMs);
            return;
        }
        try {
            Files.setLastModifiedTime(entry, FileTime.fromMillis(time.milliseconds()));
        } catch (IOException e) {
            LOG.atDebug()
                    .setCause(e)
                    .log("The file has another owner, so a restart counts its day from its last change");
        }
        schedule(entry, DAY_MS);
        LOG.atWarn()
                .addKeyValue("from", victim)
                .addKeyValue("to", entry)
                .addKeyValue("reason", reason)
                .log("Moved records to the trash, where they are kept for a day, and until a recovery is"
                        + " acknowledged; takhin node restore-topic reads such directories");
    }

    private void schedule(Path entry, long delayMs) {
        var name = TrashName.parse(entry);
        entries.put(
                entry,
                new Entry(
                        name.kind(),
                        name.partition().orElse(null),
                        time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(delayMs)));
    }

    private void delete(Path entry) throws IOException {
        DurableFiles.deleteTree(entry);
        entries.remove(entry);
    }

    /** The directories with records of each partition. */
    public Map<PartitionId, List<Path>> copies() {
        var copies = new HashMap<PartitionId, List<Path>>();
        new TreeMap<>(entries).forEach((path, entry) -> {
            if (entry.partition != null) {
                copies.computeIfAbsent(entry.partition, _ -> new ArrayList<>()).add(path);
            }
        });
        return copies;
    }

    /**
     * Deletes the entries whose time is over, unless a recovery may need them. A copy that a recovery does need begins
     * its day. One thread at a time calls it.
     */
    public void deleteDue() {
        ends.values().retainAll(entries.keySet());
        entries.forEach((path, entry) -> {
            var need = switch (entry.kind) {
                case DELETED -> RecoveryNeed.SPARE;
                case COPY, STRAY -> rule.of(entry.partition);
                case ORPHAN -> RecoveryNeed.ORPHANED;
            };
            if (need == RecoveryNeed.SPARE && time.nanoseconds() - entry.dueNanos >= 0) {
                retries.runIfDue(path, () -> delete(path));
            } else if (need == RecoveryNeed.KEPT && entry.kind == Kind.COPY) {
                // An operator may have removed the entry.
                retries.runIfDue(path, Files.notExists(path) ? () -> delete(path) : () -> beginDay(path, LAST_COPY));
            }
        });
    }
}
