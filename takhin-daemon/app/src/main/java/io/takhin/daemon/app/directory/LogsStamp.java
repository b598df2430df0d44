package io.takhin.daemon.app.directory;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Ties a data directory to the volume of its partition logs: the volume is changed only through the data directory that
 * has last used it, in its newest state. The link to the volume can't show that, because copies of the directory have
 * the same link, and disks can be exchanged.
 *
 * <p>A Raft log that is elsewhere gets a stamp too, for its owner only: it has its own marks against a rollback.
 *
 * <p>A node whose logs are elsewhere writes a stamp at its start and once a minute, first to the data directory and
 * then to the volume. So the volume's time is never the later one. A missing or unreadable stamp shows nothing.
 */
public final class LogsStamp implements AutoCloseable {

    public static final String FILE = "logs-stamp";

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Path data;
    private final Path own;
    private final Path volume;
    private final Retry writes = new Retry("write the time stamp of the partition logs");
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("takhin-logs-stamp").factory());

    /**
     * The content of a stamp, one line for each component.
     *
     * @param pair a random id that the data directory keeps until its stamp is deleted
     * @param directory the real path of the data directory
     */
    private record Stamp(Instant time, String pair, Path directory) {}

    public LogsStamp(Path data) {
        this.data = data;
        this.own = data.resolve(FILE);
        this.volume = NodeVolumes.logs(data).resolve("." + FILE);
    }

    /**
     * Checks that the volume belongs to this data directory. Writes nothing, and needs no lock.
     *
     * @throws TakhinException with REFUSED if another data directory has last used it
     */
    void requireOwner() throws IOException {
        requireRaftOwner(NodeVolumes.raft(data));
        var found = read(volume).orElse(null);
        if (found == null) {
            return;
        }
        var logs = NodeVolumes.logs(data).toRealPath();
        var problem = "the partition logs in " + logs + " belong to the data directory " + found.directory;
        if (read(own).filter(stamp -> !stamp.pair.equals(found.pair)).isPresent()) {
            throw TakhinException.of(ErrorCode.REFUSED, problem + " of another node")
                    .withHint("mount this node's own disk, or an empty one if that is lost");
        }
        if (isOfOther(found, NodeVolumes::logs, logs)) {
            throw TakhinException.of(ErrorCode.REFUSED, problem + ", and " + data + " only links to them")
                    .withHint("give this directory logs of its own, or delete it. If it replaces the other"
                            + " directory, stop that node and delete or rename its directory");
        }
    }

    /** The same for the directory of a Raft log, which this data directory uses or is about to use. */
    void requireRaftOwner(Path raft) throws IOException {
        var found = read(raft.resolve("." + FILE)).orElse(null);
        if (found != null && isOfOther(found, NodeVolumes::raft, raft)) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the Raft log in " + raft.toRealPath() + " belongs to the data directory " + found.directory
                                    + ", and " + data + " would change it")
                    .withHint("replace the link " + NodeVolumes.raft(data) + " by a copy of that log, and unset"
                            + " raft.dir. If this directory replaces the other one, stop that node and delete or"
                            + " rename its directory");
        }
    }

    /** Whether the data directory in a stamp is another one than this, and still links to the volume. */
    private boolean isOfOther(Stamp stamp, UnaryOperator<Path> link, Path used) throws IOException {
        var otherLink = link.apply(stamp.directory);
        return Files.isDirectory(otherLink)
                && Files.isSameFile(otherLink, used)
                && !Files.isSameFile(stamp.directory, data);
    }

    /** Names this data directory as the owner of its Raft log, if that is elsewhere. A failure is logged. */
    void claimRaftLog() {
        var raft = NodeVolumes.raft(data);
        if (Files.isSymbolicLink(raft)) {
            writes.runIfDue(() -> DurableFiles.replace(raft.resolve("." + FILE), content(Instant.now(), "")));
        }
    }

    private byte[] content(Instant time, String pair) throws IOException {
        return (time + "\n" + pair + "\n" + data.toRealPath() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Checks that the data directory was not restored to an earlier time while the volume was not. A start would then
     * cut the logs back to the snapshots, and no Raft log would repeat the records.
     *
     * @throws TakhinException with REFUSED if the logs of a cluster node are newer; nothing is changed then
     */
    public void requireNewest() throws IOException {
        var ownTime = read(own).map(Stamp::time);
        var volumeTime = read(volume).map(Stamp::time);
        // A standalone node cuts no log, and reports the records of topics that it does not know.
        if (ownTime.isPresent()
                && volumeTime.filter(time -> time.isAfter(ownTime.get())).isPresent()
                && NodeIdentity.of(data).isPresent()) {
            // A copy of the link would not keep the records.
            var logs = NodeVolumes.logs(data).toRealPath();
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the partition logs in " + logs + " are from " + volumeTime.get()
                                    + ", but the rest of the data directory is from " + ownTime.get())
                    .withHint("start from the newest data directory. Without one, "
                            + (NodeFiles.isOnlyNode(data)
                                    ? "keep the records for takhin node restore-topic with cp -a " + logs
                                            + " DIRECTORY, and then delete " + own
                                            + ": the node starts and erases the later records"
                                    : "run takhin node reset --force --data-dir " + data
                                            + ", which keeps the logs aside for takhin node restore-topic"));
        }
    }

    /** Writes the stamps now and until {@link #close}, if the logs are elsewhere. A failure is logged and retried. */
    public void start() {
        if (!Files.isSymbolicLink(NodeVolumes.logs(data)) && !Files.exists(data.resolve(LogsVolume.FILE))) {
            return;
        }
        writes.runIfDue(this::advance);
        var _ = timer.scheduleWithFixedDelay(
                () -> writes.runIfDue(this::advance), INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Writes the next stamp, which is later than the last one even if the clock was set back. */
    private void advance() throws IOException {
        var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        var last = read(own);
        var time = last.map(stamp -> stamp.time.plusSeconds(1))
                .filter(now::isBefore)
                .orElse(now);
        var pair = last.map(Stamp::pair).orElseGet(() -> UUID.randomUUID().toString());
        var content = content(time, pair);
        // The volume's stamp is deleted first if this directory has none, so that a crash can't leave it ahead.
        if (last.isEmpty()) {
            DurableFiles.delete(volume);
        }
        DurableFiles.replace(own, content);
        DurableFiles.replace(volume, content);
    }

    private static Optional<Stamp> read(Path file) {
        try {
            var lines = Files.readAllLines(file);
            return lines.size() == 3
                    ? Optional.of(new Stamp(Instant.parse(lines.get(0)), lines.get(1), Path.of(lines.get(2))))
                    : Optional.empty();
        } catch (IOException | DateTimeParseException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        timer.shutdown();
        try {
            var _ = timer.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
