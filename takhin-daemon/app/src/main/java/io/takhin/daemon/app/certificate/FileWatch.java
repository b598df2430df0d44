package io.takhin.daemon.app.certificate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads files within seconds of a change. Failed reloads are repeated, because a certificate and its key may be
 * replaced one after the other. Uses one thread.
 */
public final class FileWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FileWatch.class);
    private static final long INTERVAL_S = 5;

    /** Size, modification time and identity of a file; the target of a symbolic link may change. */
    private record Stamp(long bytes, long modifiedMs, String file) {
        private static final Stamp NONE = new Stamp(-1, -1, "");
    }

    private static final class Watched {
        private final List<Path> files;
        private final Runnable reader;
        private List<Stamp> used;
        private List<Stamp> refused = List.of();
        private volatile Optional<String> problem = Optional.empty();

        private Watched(List<Path> files, Runnable reader) {
            this.files = files;
            this.reader = reader;
            this.used = stamps(files);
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
            if (now.equals(watched.used)) {
                watched.problem = Optional.empty();
                continue;
            }
            try {
                watched.reader.run();
                watched.used = now;
                watched.problem = Optional.empty();
            } catch (RuntimeException e) {
                watched.problem =
                        Optional.of("changed files can't be used, and a restart would fail: " + e.getMessage());
                if (!now.equals(watched.refused)) {
                    watched.refused = now;
                    LOG.atWarn()
                            .addKeyValue("files", watched.files)
                            .addKeyValue("reason", e.getMessage())
                            .log("Could not reload changed files; the previous contents stay in use");
                }
            }
        }
    }

    /** Why changed files are not in use; empty if all are. Thread-safe. */
    public Optional<String> problem() {
        return all.stream().flatMap(watched -> watched.problem.stream()).findFirst();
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
