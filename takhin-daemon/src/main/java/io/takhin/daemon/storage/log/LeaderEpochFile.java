package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.server.common.CheckpointFile.CheckpointWriteBuffer;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * The first offset of each leader epoch of a log, on disk. Kafka syncs this file twice before it appends the first
 * record of a new leader, and all other partitions wait. This class writes the file at that point, and syncs it before
 * any record counts as flushed: a power failure can only remove epochs of records that may be lost as well.
 * Thread-safe.
 */
public final class LeaderEpochFile extends LeaderEpochCheckpointFile {

    /** Version of Kafka's file format. */
    private static final int VERSION = 0;

    private final Path file;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile List<EpochEntry> written = List.of();
    private volatile List<EpochEntry> synced = List.of();

    /** Creates the file if it doesn't exist. */
    LeaderEpochFile(Path directory, LogFailure failure) throws IOException {
        super(newFile(directory.toFile()), failure);
        this.file = newFile(directory.toFile()).toPath();
    }

    @Override
    public List<EpochEntry> read() {
        synced = List.copyOf(super.read());
        written = synced;
        return synced;
    }

    @Override
    public void write(Collection<EpochEntry> epochs) {
        writing.lock();
        try {
            var newest = List.copyOf(epochs);
            if (!newest.equals(written)) {
                var temporary = file.resolveSibling(file.getFileName() + ".tmp");
                Files.write(temporary, format(newest));
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                written = newest;
            }
        } catch (IOException e) {
            throw new KafkaStorageException("can't write leader epochs to " + file + ": " + e.getMessage(), e);
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void writeIfDirExists(Collection<EpochEntry> epochs) {
        try {
            write(epochs);
        } catch (KafkaStorageException e) {
            if (Files.exists(file)) {
                throw e;
            }
        }
    }

    /** Whether there are unsynced changes. */
    public boolean unsynced() {
        return !synced.equals(written);
    }

    /** Syncs the file, unless the topic has been deleted meanwhile. */
    public void sync() throws IOException {
        if (!unsynced()) {
            return;
        }
        var note = afterFileSystemSync();
        try {
            DurableFiles.syncFile(file);
            DurableFiles.syncDirectory(file.resolveSibling("."));
        } catch (NoSuchFileException e) {
            if (Files.exists(file)) {
                throw e;
            }
        }
        note.run();
    }

    /** Returns a callback that marks the current contents as synced. Run it after a sync of the whole file system. */
    public Runnable afterFileSystemSync() {
        var now = written;
        return () -> synced = now;
    }

    private static byte[] format(List<EpochEntry> epochs) throws IOException {
        var text = new StringWriter();
        try (var writer = new BufferedWriter(text)) {
            new CheckpointWriteBuffer<>(writer, VERSION, FORMATTER).write(epochs);
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
