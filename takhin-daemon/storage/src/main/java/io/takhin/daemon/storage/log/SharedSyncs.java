package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.file.FileSystemSync;
import io.takhin.daemon.file.OperatingSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.server.util.LockUtils.ThrowingRunnable;

/**
 * Commits several logs together. For a few logs it syncs each file; for many it syncs the whole file system twice.
 * Thread-safe.
 */
public final class SharedSyncs implements Closeable {

    /**
     * Minimum number of logs for which syncing the file system is cheaper. A commit takes three syncs, or more if it is
     * a log's first.
     */
    private static final int FILE_SYSTEM_SYNC_MIN = 100;

    /**
     * Logs that are synced file by file are locked this many at a time, because a producer may be waiting for the flush
     * of one of them.
     */
    private static final int LOCKED_MAX = 8;

    /** The order in which the logs are locked. */
    private static final Comparator<Log> BY_DIRECTORY =
            Comparator.comparing(log -> log.files().directory());

    private final Path directory;

    /** Opened on first use, because few nodes have that many logs. Guarded by {@code this}. */
    private Optional<FileSystemSync> fileSystem = Optional.empty();

    @FunctionalInterface
    private interface Step {
        void run(Commit commit) throws IOException;
    }

    /** Creates an instance for the logs in a directory. */
    public SharedSyncs(Path directory) {
        this.directory = directory;
    }

    /** Commits each of the logs that is open and has changed. Returns the failures, which do not affect other logs. */
    public Map<PartitionId, Exception> commit(Collection<Log> logs) {
        var changed = logs.stream()
                .filter(log -> !log.isClosed() && !log.isCommitted())
                .sorted(BY_DIRECTORY)
                .toList();
        var failures = new HashMap<PartitionId, Exception>();
        changed.stream()
                .gather(Gatherers.windowFixed(changed.size() < FILE_SYSTEM_SYNC_MIN ? LOCKED_MAX : changed.size()))
                .forEach(group -> commit(group, failures));
        return failures;
    }

    private void commit(List<Log> changed, Map<PartitionId, Exception> failures) {
        changed.forEach(log -> log.commits().lock.lock());
        try {
            var commits = new LinkedHashMap<Log, Commit>();
            for (var log : changed) {
                if (!log.isClosed() && !log.isCommitted()) {
                    attempt(log, () -> commits.put(log, log.commits().begin(log.manifest())), failures);
                }
            }
            forEach(commits, syncFileSystemOr(commits.size(), Commit::syncFiles), failures);
            forEach(commits, Commit::rename, failures);
            forEach(commits, syncFileSystemOr(commits.size(), Commit::syncName), failures);
            commits.forEach((log, commit) -> attempt(log, () -> log.commits().end(commit), failures));
        } finally {
            changed.forEach(log -> log.commits().lock.unlock());
        }
    }

    /**
     * Syncs the file system if that is cheaper than running {@code each} for every log. Returns the step that each log
     * still needs, which does nothing after such a sync.
     */
    private Step syncFileSystemOr(int logs, Step each) {
        return syncFileSystem(logs) ? _ -> {} : each;
    }

    /**
     * Completes the truncations of a process that was killed, so that no power loss brings their batches back as a
     * {@link Tail}.
     */
    public void syncEnds(int count, Stream<LogFiles> logs) throws IOException {
        for (var files : syncFileSystem(count) ? List.<LogFiles>of() : logs.toList()) {
            // A log that has no files or is damaged does not prevent a start, but a failed sync does.
            if (Files.isDirectory(files.directory()) && Files.isReadable(files.directory())) {
                DurableFiles.syncDirectory(files.directory());
                var names = files.list();
                var last = names.isEmpty() ? files.directory() : names.getLast().log(files.directory());
                if (Files.isRegularFile(last) && Files.isWritable(last)) {
                    DurableFiles.syncFile(last);
                }
            }
        }
    }

    private boolean syncFileSystem(int logs) {
        var all = logs < FILE_SYSTEM_SYNC_MIN ? Optional.<FileSystemSync>empty() : fileSystem();
        try {
            if (all.isPresent()) {
                all.get().sync();
                return true;
            }
        } catch (IOException e) {
            // The caller then syncs each file. Linux still reports the error to the sync of the file that had it.
        }
        return false;
    }

    private static void forEach(Map<Log, Commit> commits, Step step, Map<PartitionId, Exception> failures) {
        commits.forEach((log, commit) -> attempt(log, () -> log.commits().run(() -> step.run(commit)), failures));
        commits.keySet().removeIf(log -> failures.containsKey(log.id()));
    }

    private static void attempt(Log log, ThrowingRunnable<IOException> step, Map<PartitionId, Exception> failures) {
        try {
            step.run();
        } catch (IOException e) {
            failures.put(log.id(), e);
        }
    }

    private synchronized Optional<FileSystemSync> fileSystem() {
        fileSystem = fileSystem.or(() -> OperatingSystem.current().fileSystemOf(directory));
        return fileSystem;
    }

    /** No commit may follow. */
    @Override
    public synchronized void close() throws IOException {
        if (fileSystem.isPresent()) {
            fileSystem.get().close();
            fileSystem = Optional.empty();
        }
    }
}
