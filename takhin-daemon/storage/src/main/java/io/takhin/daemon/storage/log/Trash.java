package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.daemon.port.log.RemovalRule.Need;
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
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files and directories that are being deleted: {@code .trash} beside the topics' directories. Moving one there frees
 * its name at once, while responses that are being sent can still read it. Thread-safe.
 *
 * <p>What a user's command or config has deleted leaves the disk after its delay. All other records leave the disk only
 * if the {@link RemovalRule} then classifies them as spare. The names tell the next process which is which:
 *
 * <pre>
 * deleted-[name].[n]                     what was deleted
 * copy-[topic]-[p].[topicId].[n]/        records of a partition
 * stray-[topic]-[p].[topicId].[n]/       the same, kept for at least a day
 * stray-[topic]-[p]_[file].[n]           a segment of a partition, kept for at least a day
 * stray-[name].[n]                       other files that are kept for at least a day
 * </pre>
 */
public final class Trash {

    private static final Logger LOG = LoggerFactory.getLogger(Trash.class);
    private static final String COPY = "copy-";
    private static final String KEPT = "stray-";
    private static final String INTERRUPTED = COPY + "interrupted";
    private static final Pattern OF_PARTITION = Pattern.compile("-(\\d{1,9})\\.([\\w-]{22})\\.\\d+$");
    private static final String LAST_COPY = "they may be the last copy";
    private static final long KEPT_MS = Duration.ofDays(1).toMillis();

    /** An entry that is not deleted before a time on the monotonic clock. */
    private record Entry(long dueNanos, @Nullable PartitionId partition) {}

    private final Path directory;
    private final Time time;
    private final AtomicLong count = new AtomicLong();
    private final Map<Path, Entry> entries = new ConcurrentHashMap<>();

    /** For each truncated file, the latest trash entry that holds its removed end. */
    private final Map<Path, Path> tails = new ConcurrentHashMap<>();

    /** Until when all removed records are kept, on the monotonic clock. */
    private volatile long keepUntilNanos;

    private volatile RemovalRule rule = RemovalRule.NONE;
    private volatile boolean hasRule;

    /** The trash of the logs in a directory. */
    public Trash(Path logs, Time time) {
        this.directory = logs.resolve(".trash");
        this.time = time;
        this.keepUntilNanos = time.nanoseconds();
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
                schedule(entry, is(KEPT, entry) ? Math.clamp(KEPT_MS - ageMs, 0, KEPT_MS) : 0);
            }
        }
        if (entries.containsKey(directory.resolve(INTERRUPTED))) {
            follow(RemovalRule.always(Need.MAY_BE_LAST_COPY));
        }
    }

    /** Replaces the removal rule. Until a rule is set, no copy is deleted, and truncations make no copies. */
    public void follow(RemovalRule next) {
        rule = next;
        hasRule = true;
    }

    /** Sets whether the records that are removed within the next day are kept for a day, whatever the rule says. */
    public void keepTruncated(boolean keep) {
        keepUntilNanos = time.nanoseconds() + (keep ? TimeUnit.MILLISECONDS.toNanos(KEPT_MS) : 0);
    }

    private boolean keepsAll() {
        return time.nanoseconds() - keepUntilNanos < 0;
    }

    private Need need(PartitionId partition) {
        return keepsAll() ? Need.KEPT : rule.of(partition);
    }

    /** Whether the logs of a topic must be removed with {@link #takeLog}. */
    public boolean mayNeed(TopicId topic) {
        return keepsAll() || rule.mayExist(topic);
    }

    /** Deletes a file or directory if it exists, and returns its path until the delay is over. Does not sync. */
    public Path take(Path victim, long delayMs) throws IOException {
        var target = free(n -> "deleted-" + shortName(victim) + "." + n);
        try {
            schedule(Files.move(victim, target, StandardCopyOption.ATOMIC_MOVE), delayMs);
        } catch (IOException e) {
            // A full disk may have no room for the new name.
            DurableFiles.deleteTree(victim);
        }
        return target;
    }

    /**
     * Like {@link #take} for the directory of a log whose partition continues.
     *
     * @throws IOException if it can't be moved and is not spare; it stays in place then
     */
    public Path takeLog(PartitionId partition, Path log, long delayMs) throws IOException {
        var need = need(partition);
        var target = free(need, partition, log);
        try {
            Files.createDirectories(directory);
            Files.move(log, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (need != Need.SPARE) {
                throw e;
            }
            return take(log, delayMs);
        }
        added(log, target, delayMs);
        return target;
    }

    /** Called before a truncation of a log removes the batches of a file from a position on. */
    public void truncating(PartitionId partition, Path file, long position) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) <= position) {
            return;
        }
        var need = need(partition);
        if (need == Need.SPARE) {
            return;
        }
        var target = Files.createDirectories(free(need, partition, Objects.requireNonNull(file.getParent())));
        try {
            copy(file, position, target.resolve(file.getFileName()));
        } catch (IOException e) {
            DurableFiles.deleteTree(target);
            throw e;
        }
        added(file, target, 0);
        try {
            dropRepeated(file, target);
        } catch (NoSuchFileException e) {
            LOG.atDebug().setCause(e).log("A copy has expired while it was compared");
        }
    }

    /**
     * Keeps only the longer of two copies of a file's truncated end if one is a prefix of the other. A repair on a full
     * disk writes and removes the same batches in each attempt.
     */
    private void dropRepeated(Path file, Path entry) throws IOException {
        var earlier = tails.put(file, entry);
        if (earlier == null || is(KEPT, earlier) != is(KEPT, entry)) {
            return;
        }
        var name = file.getFileName();
        long same = Files.mismatch(earlier.resolve(name), entry.resolve(name));
        if (same < 0 || same == Files.size(earlier.resolve(name))) {
            delete(earlier);
        } else if (same == Files.size(entry.resolve(name))) {
            tails.put(file, earlier);
            delete(entry);
        }
    }

    private void delete(Path entry) throws IOException {
        entries.remove(entry);
        DurableFiles.deleteTree(entry);
    }

    /**
     * Records that logs may end with records copied from a lost node, so that the next start keeps the data that it
     * truncates.
     */
    public void copyInterrupted() throws IOException {
        schedule(
                Files.createDirectories(directory.resolve(INTERRUPTED)),
                Duration.ofMinutes(1).toMillis());
    }

    /** Removes a file or directory that an operator may still want, and keeps it for a day. Does not sync. */
    public void keep(Path victim, String reason) throws IOException {
        var target = free(n -> KEPT + keptName(victim) + "." + n);
        Files.createDirectories(directory);
        kept(victim, Files.move(victim, target, StandardCopyOption.ATOMIC_MOVE), reason);
    }

    /** Like {@link #keep}, but the file stays in place until the caller removes it. */
    public void keepCopy(Path file, String reason) throws IOException {
        var target = free(n -> KEPT + keptName(file) + "." + n);
        Files.createDirectories(directory);
        schedule(target, KEPT_MS);
        copy(file, 0, target);
        kept(file, target, reason);
    }

    private static void copy(Path file, long position, Path target) throws IOException {
        if (position == 0) {
            try {
                Files.createLink(target, file);
                return;
            } catch (FileSystemException e) {
                LOG.atDebug().setCause(e).log("Could not link a file, so it is copied");
            }
        }
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            Files.copy(in, target);
        }
        DurableFiles.syncFile(target);
    }

    private void added(Path victim, Path target, long delayMs) {
        if (is(KEPT, target)) {
            kept(victim, target, LAST_COPY);
        } else {
            schedule(target, delayMs);
        }
    }

    private void kept(Path victim, Path target, String reason) {
        try {
            Files.setLastModifiedTime(target, FileTime.fromMillis(time.milliseconds()));
        } catch (IOException e) {
            LOG.atDebug()
                    .setCause(e)
                    .log("The file has another owner, so a restart counts its day from its last change");
        }
        schedule(target, KEPT_MS);
        LOG.atWarn()
                .addKeyValue("from", victim)
                .addKeyValue("to", target)
                .addKeyValue("reason", reason)
                .log("Moved records to the trash, where they are kept for a day, and until a recovery is"
                        + " acknowledged; takhin node restore-topic reads such directories");
    }

    private Path free(Need need, PartitionId partition, Path log) {
        return free(n -> (need == Need.KEPT ? KEPT : COPY) + shortName(log).replaceFirst("-\\d+$", "") + "-"
                + partition.partition() + "." + partition.topicId() + "." + n);
    }

    private Path free(LongFunction<String> name) {
        return Stream.generate(() -> directory.resolve(name.apply(count.incrementAndGet())))
                .filter(path -> !entries.containsKey(path) && !Files.exists(path))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Shortens a name for the trash, because the name of a partition's directory may already have the maximum length.
     */
    private static String shortName(Path victim) {
        return "%.100s".formatted(victim.getFileName());
    }

    /** A segment's file name does not show its partition, so the name in the trash begins with the directory's name. */
    private static String keptName(Path victim) {
        return victim.toString().endsWith(".log") && Files.isRegularFile(victim)
                ? shortName(Objects.requireNonNull(victim.getParent())) + "_" + shortName(victim)
                : shortName(victim);
    }

    private static boolean is(String prefix, Path entry) {
        return String.valueOf(entry.getFileName()).startsWith(prefix);
    }

    private void schedule(Path entry, long delayMs) {
        var name = OF_PARTITION.matcher(entry.toString());
        entries.put(
                entry,
                new Entry(
                        time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(delayMs),
                        name.find()
                                ? new PartitionId(TopicId.parse(name.group(2)), Integer.parseInt(name.group(1)))
                                : null));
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

    /** The directories of a whole topic that were given to {@link #keep}. */
    public List<Path> keptOf(TopicId topic) {
        return entries.keySet().stream()
                .filter(entry -> is(KEPT + topic + ".", entry))
                .sorted()
                .toList();
    }

    /** Deletes the entries whose delay is over, unless the rule keeps them. One thread at a time calls it. */
    public void deleteDue() {
        tails.values().retainAll(entries.keySet());
        entries.forEach((path, entry) -> {
            boolean due = time.nanoseconds() - entry.dueNanos >= 0;
            var need = Need.SPARE;
            if (is(COPY, path) || (due && is(KEPT, path))) {
                need = hasRule ? rule.of(entry.partition) : Need.MAY_BE_LAST_COPY;
            }
            try {
                if (need == Need.SPARE && due) {
                    delete(path);
                } else if (need == Need.KEPT && is(COPY, path) && entry.partition != null) {
                    var name = String.valueOf(path.getFileName()).substring(COPY.length());
                    kept(path, Files.move(path, free(n -> KEPT + name.replaceFirst("\\d+$", "") + n)), LAST_COPY);
                    entries.remove(path);
                }
            } catch (IOException e) {
                entries.remove(path);
                LOG.atWarn()
                        .addKeyValue("path", path)
                        .setCause(e)
                        .log("Could not delete or rename an entry of the trash; will retry after the next start");
            }
        });
    }
}
