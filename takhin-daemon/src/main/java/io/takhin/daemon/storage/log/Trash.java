package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.port.Subscription;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files and directories that are being deleted: {@code .trash} beside the topics' directories. Moving one there frees
 * its name at once, while responses that are being sent can still read it. Thread-safe.
 */
public final class Trash {

    private static final Logger LOG = LoggerFactory.getLogger(Trash.class);

    /** Begins the name of an entry that outlasts a restart. */
    private static final String KEPT = "stray-";

    private static final String LAST_COPY = "the Raft entries that would write them again may be lost";

    private static final long KEPT_MS = Duration.ofDays(1).toMillis();

    private final Path directory;
    private final Time time;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong keepers = new AtomicLong();

    /** When to delete each entry, on the monotonic clock. */
    private final Map<Path, Long> dueNanos = new ConcurrentHashMap<>();

    /** Until when removed records are kept, on the monotonic clock. */
    private volatile long keepUntilNanos;

    private volatile BooleanSupplier held = () -> false;

    /** The trash of the logs in a directory. */
    public Trash(Path logs, Time time) {
        this.directory = logs.resolve(".trash");
        this.time = time;
        this.keepUntilNanos = time.nanoseconds();
    }

    /** Takes over what the last run has left. */
    public void open() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.deleteIfExists(directory);
            Files.createDirectory(directory);
        }
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                long ageMs = time.milliseconds()
                        - Files.getLastModifiedTime(entry, LinkOption.NOFOLLOW_LINKS)
                                .toMillis();
                schedule(
                        entry,
                        String.valueOf(entry.getFileName()).startsWith(KEPT)
                                ? Math.clamp(KEPT_MS - ageMs, 0, KEPT_MS)
                                : 0);
            }
        }
    }

    /** Removes a file or directory if it exists, and returns its path until the delay is over. Does not sync. */
    public Path take(Path victim, long delayMs) throws IOException {
        boolean keeps = keepsTruncated() && Files.isDirectory(victim);
        var target = free(keeps ? KEPT : "", victim);
        try {
            Files.move(victim, target, StandardCopyOption.ATOMIC_MOVE);
            if (keeps) {
                kept(victim, target, LAST_COPY);
            } else {
                schedule(target, delayMs);
            }
        } catch (IOException e) {
            // A full disk may have no room for the new name.
            DurableFiles.deleteTree(victim);
        }
        return target;
    }

    /** Removes a file or directory that an operator may still want, and keeps it for a day. Does not sync. */
    public void keep(Path victim, String reason) throws IOException {
        var target = free(KEPT, victim);
        Files.createDirectories(directory);
        kept(victim, Files.move(victim, target, StandardCopyOption.ATOMIC_MOVE), reason);
    }

    /** Like {@link #keep}, but the file stays in place until the caller removes it. */
    public void keepCopy(Path file, String reason) throws IOException {
        var target = free(KEPT, file);
        Files.createDirectories(directory);
        try {
            Files.createLink(target, file);
        } catch (FileSystemException e) {
            schedule(target, KEPT_MS);
            Files.copy(file, target);
        }
        kept(file, target, reason);
    }

    /**
     * Keeps the logs that the last run has removed but not deleted yet, as far as it can. Call it before {@link #open}.
     */
    public void keepUndeleted() {
        try (var entries = Files.list(Files.createDirectories(directory))) {
            for (var entry : entries.filter(Files::isDirectory).toList()) {
                if (!String.valueOf(entry.getFileName()).startsWith(KEPT)) {
                    keep(entry, "they may have moved to nodes that are lost");
                }
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Could not keep the logs that were removed just before the recovery");
        }
    }

    /** Sets whether the ends and directories of logs that are removed within the next day are kept. */
    public void keepTruncated(boolean keep) {
        keepUntilNanos = time.nanoseconds() + (keep ? TimeUnit.MILLISECONDS.toNanos(KEPT_MS) : 0);
    }

    /** Keeps the ends and directories of logs that are removed until the result is closed, once. */
    public Subscription keepRemoved() {
        keepers.incrementAndGet();
        return keepers::decrementAndGet;
    }

    private boolean keepsTruncated() {
        return keepers.get() > 0 || time.nanoseconds() - keepUntilNanos < 0;
    }

    /** Called before a truncation of a log removes the batches of a file from a position on. */
    void truncating(Path file, long position) throws IOException {
        if (!keepsTruncated() || !Files.isRegularFile(file) || Files.size(file) <= position) {
            return;
        }
        if (position == 0) {
            keepCopy(file, LAST_COPY);
            return;
        }
        var target = free(KEPT, file);
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            Files.copy(in, target);
        }
        DurableFiles.syncFile(target);
        kept(file, target, LAST_COPY);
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
                .log("Moved records to the trash, where they are kept for a day, and until a recovery is acknowledged");
    }

    private Path free(String prefix, Path victim) {
        // The name of a partition's directory may have the maximum length already.
        var name = String.valueOf(victim.getFileName());
        return Stream.generate(() -> directory.resolve(
                        prefix + name.substring(0, Math.min(name.length(), 100)) + "." + count.incrementAndGet()))
                .filter(path -> !dueNanos.containsKey(path) && !Files.exists(path))
                .findFirst()
                .orElseThrow();
    }

    private void schedule(Path entry, long delayMs) {
        dueNanos.put(entry, time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(delayMs));
    }

    /** Sets when kept records stay beyond their day. */
    public void holdWhile(BooleanSupplier condition) {
        held = condition;
    }

    /** Deletes the entries whose delay is over. */
    public void deleteDue() {
        dueNanos.forEach((entry, due) -> {
            if (time.nanoseconds() - due >= 0
                    && !(String.valueOf(entry.getFileName()).startsWith(KEPT) && held.getAsBoolean())) {
                try {
                    DurableFiles.deleteTree(entry);
                } catch (IOException e) {
                    LOG.atWarn()
                            .addKeyValue("path", entry)
                            .setCause(e)
                            .log("Could not remove deleted records from disk; will retry after the next start");
                }
                dueNanos.remove(entry);
            }
        });
    }
}
