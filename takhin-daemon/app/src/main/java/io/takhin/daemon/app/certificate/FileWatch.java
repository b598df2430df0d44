package io.takhin.daemon.app.certificate;

import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.event.Level;

/**
 * Reloads files within seconds of a change. Failed reloads are repeated, because a certificate and its key may be
 * replaced one after the other. Uses one thread.
 */
public final class FileWatch implements AutoCloseable {

    private static final long INTERVAL_S = 5;

    /** Size, modification time and identity of a file; the target of a symbolic link may change. */
    private record Stamp(long bytes, long modifiedMs, String file) {
        private static final Stamp NONE = new Stamp(-1, -1, "");
    }

    private static final class Watched {
        private final List<Path> files;
        private final Runnable reader;
        private List<Stamp> used;
        private final Retry retry;

        private Watched(List<Path> files, Runnable reader) {
            this.files = files;
            this.reader = reader;
            this.used = stamps(files);
            this.retry = new Retry("reload " + files + " after a change");
        }
    }

    private final List<Watched> all = new ArrayList<>();
    private final ScheduledThreadPoolExecutor executor;

    public FileWatch(String threadName) {
        executor = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(threadName).factory());
    }

    /**
     * Watches files that have just been read. Call it before {@link #start}.
     *
     * @param reader reloads all of them; throws a RuntimeException with the reason if they can't be used
     */
    public void add(List<String> files, Runnable reader) {
        all.add(new Watched(files.stream().map(Path::of).toList(), reader));
    }

    /** Starts watching. Without files, no thread is started. */
    public void start() {
        if (!all.isEmpty()) {
            var _ = executor.scheduleWithFixedDelay(this::check, INTERVAL_S, INTERVAL_S, TimeUnit.SECONDS);
        }
    }

    /** Reloads changed files. */
    void check() {
        for (var watched : all) {
            var now = stamps(watched.files);
            try {
                if (!now.equals(watched.used)) {
                    watched.reader.run();
                    watched.used = now;
                }
                watched.retry.succeeded();
            } catch (RuntimeException e) {
                watched.retry.failed(e, Level.WARN);
            }
        }
    }

    /** Why changed files are not in use; empty if all are. Thread-safe. */
    public Optional<String> problem() {
        return all.stream()
                .flatMap(watched -> watched.retry.failure().stream())
                .findFirst()
                .map(failure -> "changed files can't be used, and a restart would fail: " + failure.reason());
    }

    private static List<Stamp> stamps(List<Path> files) {
        return files.stream().map(FileWatch::stamp).toList();
    }

    private static Stamp stamp(Path file) {
        try {
            var real = file.toRealPath();
            return new Stamp(Files.size(real), Files.getLastModifiedTime(real).toMillis(), real.toString());
        } catch (IOException e) {
            return Stamp.NONE;
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
