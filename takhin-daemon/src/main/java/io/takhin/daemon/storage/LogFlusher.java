package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.file.FileSystemSync;
import io.takhin.daemon.storage.log.KafkaPartitionLog;
import io.takhin.daemon.storage.log.LeaderEpochFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Flushes logs: a few one by one, many with a single sync of their file system. Thread-safe. */
final class LogFlusher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogFlusher.class);

    /**
     * Number of logs from which one sync of the file system is cheaper. Flushing a log takes three syncs, or four if it
     * is new.
     */
    private static final int FILE_SYSTEM_SYNC_MIN = 100;

    private final Path directory;

    /** Opened on first use, because few nodes have that many logs. */
    private Optional<FileSystemSync> fileSystem = Optional.empty();

    private boolean opened;

    LogFlusher(Path directory) {
        this.directory = directory;
    }

    /** Flushes all records that the logs contain now. */
    void flush(List<KafkaPartitionLog> logs) throws IOException {
        var all = fileSystem(logs.size());
        if (all.isEmpty()) {
            for (var log : logs) {
                log.flush();
            }
            return;
        }
        var completions =
                logs.stream().map(KafkaPartitionLog::afterFileSystemSync).toList();
        all.get().sync();
        completions.forEach(Runnable::run);
    }

    /** Like {@link #flush}, for as many logs as possible; returns the failures of the others. */
    Map<PartitionId, Exception> flushAll(List<KafkaPartitionLog> logs) {
        try {
            flush(logs);
            return Map.of();
        } catch (IOException | RuntimeException e) {
            // Kafka rejects further flushes of a log after one has failed, so this finds those that failed.
            var failures = new HashMap<PartitionId, Exception>();
            for (var log : logs) {
                try {
                    log.flush();
                } catch (IOException | RuntimeException failure) {
                    failures.put(log.id(), failure);
                }
            }
            return failures;
        }
    }

    /** Syncs the leader epochs that the logs contain now. */
    void syncEpochs(Collection<KafkaPartitionLog> logs) throws IOException {
        var files = logs.stream()
                .map(KafkaPartitionLog::epochs)
                .filter(LeaderEpochFile::unsynced)
                .toList();
        var all = fileSystem(files.size());
        if (all.isEmpty()) {
            for (var file : files) {
                file.sync();
            }
            return;
        }
        var completions =
                files.stream().map(LeaderEpochFile::afterFileSystemSync).toList();
        all.get().sync();
        completions.forEach(Runnable::run);
    }

    /** Syncs these directories, except those that have been deleted, which may happen at any time. */
    void syncDirectories(List<Path> directories) throws IOException {
        if (syncsAll(directories.size())) {
            sync();
        } else {
            for (var each : directories) {
                try {
                    DurableFiles.syncDirectory(each);
                } catch (NoSuchFileException e) {
                    LOG.atDebug().addKeyValue("directory", each).log("A deleted directory needs no sync");
                }
            }
        }
    }

    /** Whether the whole file system is synced for this number of files, which is faster for many. */
    boolean syncsAll(int count) {
        return fileSystem(count).isPresent();
    }

    /** Syncs the whole file system. Allowed only if {@link #syncsAll} is true. */
    void sync() throws IOException {
        var all = fileSystem(FILE_SYSTEM_SYNC_MIN);
        if (all.isPresent()) {
            all.get().sync();
        }
    }

    private synchronized Optional<FileSystemSync> fileSystem(int count) {
        if (count < FILE_SYSTEM_SYNC_MIN) {
            return Optional.empty();
        }
        if (!opened) {
            opened = true;
            fileSystem = FileSystemSync.open(directory);
        }
        return fileSystem;
    }

    /** Closes the handle of the file system. No flush may follow. */
    @Override
    public synchronized void close() throws IOException {
        if (fileSystem.isPresent()) {
            fileSystem.get().close();
            fileSystem = Optional.empty();
        }
    }
}
