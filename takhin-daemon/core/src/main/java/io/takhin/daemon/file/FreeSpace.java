package io.takhin.daemon.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The free space of a disk. */
@FunctionalInterface
public interface FreeSpace {

    /** With less free space, a disk counts as full: even opening and closing a log write to its files. */
    long FULL_BELOW_BYTES = 1 << 20;

    /** The number of bytes that this process can still write. */
    long usableBytes() throws IOException;

    /** Whether a full disk can explain a failed write; false if the free space is unknown. */
    default boolean isFull() {
        try {
            return usableBytes() < FULL_BELOW_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    /** The free space of a node with this data directory; of the fullest disk if it has several. */
    static FreeSpace of(Path data) {
        return () -> {
            var directory = NodeVolumes.fullest(data);
            // The value is also 0 after an error. Only a FileStore reports the cause, but finding one reads the table
            // of all mounts, so that is done only now.
            long bytes = directory.getUsableSpace();
            return bytes > 0 ? bytes : Files.getFileStore(directory.toPath()).getUsableSpace();
        };
    }
}
