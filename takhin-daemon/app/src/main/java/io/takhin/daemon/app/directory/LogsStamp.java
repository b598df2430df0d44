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
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the data directory was restored to an earlier time while the volume of the partition logs was not. A
 * start would then cut the logs back to the snapshots, and no Raft log would repeat the records.
 *
 * <p>A node whose logs are elsewhere writes a growing time at its start and once a minute, first to the data directory
 * and then to the volume. So the volume's time is never the later one. The caller has locked the data directory.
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

    public LogsStamp(Path data) {
        this.data = data;
        this.own = data.resolve(FILE);
        this.volume = NodeVolumes.logs(data).resolve("." + FILE);
    }

    /**
     * Compares the stamps. A missing or unreadable stamp shows nothing.
     *
     * @throws TakhinException with REFUSED if the logs of a cluster node are newer; nothing is changed then
     */
    public void require() throws IOException {
        var ownTime = read(own);
        var volumeTime = read(volume);
        // A standalone node cuts no log, and reports the records of topics that it does not know.
        if (ownTime.isPresent()
                && volumeTime.filter(time -> time.isAfter(ownTime.get())).isPresent()
                && NodeIdentity.of(data).isPresent()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the partition logs in " + NodeVolumes.logs(data) + " are from " + volumeTime.get()
                                    + ", but the rest of the data directory is from " + ownTime.get())
                    .withHint("start from the newest data directory. Without one, "
                            + (NodeFiles.isOnlyNode(data)
                                    ? "copy the logs for takhin node restore-topic, and then delete " + own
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
        var next =
                read(own).map(last -> last.plusSeconds(1)).filter(now::isBefore).orElse(now);
        var content = (next + "\n").getBytes(StandardCharsets.US_ASCII);
        // The volume's stamp is deleted first if this directory has none, so that a crash can't leave it ahead.
        if (read(own).isEmpty()) {
            DurableFiles.delete(volume);
        }
        DurableFiles.replace(own, content);
        DurableFiles.replace(volume, content);
    }

    private static Optional<Instant> read(Path file) {
        try {
            return Optional.of(Instant.parse(Files.readString(file).strip()));
        } catch (IOException | DateTimeParseException e) {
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
